package cutline.services;

import java.time.Duration;
import java.util.Map;

/**
 * Ties a database to the Kafka cluster in which it first tried to join. Otherwise, a test system's
 * cluster would look like the real one after losing its topics, and a single instance with the
 * wrong address could move the service there.
 */
final class OwnCluster {

  static final Duration RETRY_DELAY = Duration.ofSeconds(3);

  static final String MISMATCH =
      "the database belongs to another Kafka cluster: check the addresses of Kafka and of the database."
          + " If this is a test copy, or if you have replaced the cluster, see \"Copies\" in docs/services.md";

  private OwnCluster() {}

  /** A new database matches any cluster. */
  static boolean matches(Database database, Broker broker) throws Exception {
    String sql = "SELECT coalesce(cluster, '') FROM cutline.service";
    String own = database.atOnce(row -> row.getString(1), sql).getFirst();
    return broker.expectCluster(own);
  }

  /**
   * Returns whether the service last joined in this cluster's control topic. Clusters that were
   * made from the same image may have the same id, but their topics never do.
   */
  static boolean hasControlTopic(ServiceRow.State state, Broker broker) throws Exception {
    return broker.controlId(state.epoch()).equals(state.control());
  }

  static void require(Map<String, Database> databases, Broker broker) throws Exception {
    for (Map.Entry<String, Database> each : databases.entrySet()) {
      if (!matches(each.getValue(), broker)) {
        throw new IllegalStateException(each.getKey() + ": " + MISMATCH);
      }
    }
  }

  /**
   * Call this before joining. Returns the cluster's id. Throws if the database belongs to a
   * different cluster.
   */
  static String record(Database database, Broker broker) throws Exception {
    String id = broker.clusterId();
    String change = "cluster = ? WHERE cluster IS NULL OR cluster = ?";
    if (database.transaction(connection -> ServiceRow.set(connection, change, id, id)) == 0) {
      throw new IllegalStateException(MISMATCH);
    }
    return id;
  }
}
