package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/** The databases of services that are being restored from a backup, and are not running. */
public final class RestoredServices {

  /**
   * The state of a service's database.
   *
   * @param announced the newest snapshot that the service had announced
   * @param cut the newest snapshot whose cut the service had finished. A database that was saved
   *     for a snapshot has announced it, but not finished the cut
   * @param part the positions of the service's channels
   * @param isRestarted whether {@link #restart} has already moved this database to a new epoch
   * @param isUsed whether the service has been started since then or, if the database has not been
   *     moved, since the start of the database's server
   */
  public record State(
      long epoch,
      long announced,
      long cut,
      ServicePart part,
      boolean isRestarted,
      boolean isUsed) {}

  private RestoredServices() {}

  /**
   * Reads the state of a service's database.
   *
   * @param backup the name of the backup from which the database was restored
   * @throws IllegalStateException if Cutline's tables are missing or have never been used, or if
   *     the database belongs to another service
   */
  public static State read(String service, DataSource database, String backup) throws Exception {
    return new Database(database)
        .transaction(connection -> {
          if (ServiceRow.isNew(connection, service)) {
            throw new IllegalStateException(
                "the database of %s contains Cutline's tables, but no data: use an empty database"
                    .formatted(service));
          }
          ServiceRow.State state = ServiceRow.state(connection);
          ServiceRow.Identity identity = ServiceRow.identity(connection);
          return new State(
              state.epoch(),
              state.announced(),
              state.cut(),
              ServicePart.read(connection, service, null, "", 0),
              backup.equals(identity.restored()),
              isUsed(identity, backup));
        });
  }

  private static boolean isUsed(ServiceRow.Identity identity, String backup) {
    return backup.equals(identity.restored())
        ? identity.joined() != null
        : identity.server().equals(identity.joined());
  }

  /**
   * Moves all services to a new epoch, and allows them to start. Each epoch has its own Kafka
   * topics, so the services don't receive messages that were sent before the restore. If some of
   * the databases have already been moved, this method moves the rest.
   *
   * @param backup the name of the backup from which the databases were restored
   * @return the number of the epoch, which is higher than that of all earlier epochs
   * @throws IllegalStateException if a database is in use, or another restore has finished first
   */
  public static long restart(Map<String, ?> kafka, Map<String, DataSource> databases, String backup)
      throws Exception {
    Broker broker = new Broker(kafka);
    long started = 0;
    long former = broker.newestEpoch(false);
    List<Database> all = databases.values().stream().map(Database::new).toList();
    for (Database database : all) {
      long epoch = ServiceRow.state(database).epoch();
      if (backup.equals(database.transaction(ServiceRow::identity).restored())) {
        started = Math.max(started, epoch);
      }
      former = Math.max(former, epoch);
    }
    // If services were started too early, their topics contain messages that must not arrive.
    boolean mayContinue =
        started > 0
            && started >= broker.newestEpoch(true)
            && broker.services(started).stream().noneMatch(databases::containsKey);
    long epoch = mayContinue ? started : former + 1;
    // Check all databases first, so that a refusal leaves them all unchanged.
    for (Database database : all) {
      database.transaction(connection -> mustMove(connection, backup, epoch));
    }
    broker.createControl(epoch);
    String cluster = broker.clusterId();
    for (Database database : all) {
      database.transaction(connection -> {
        ServiceRow.set(connection, "cluster = ?", cluster); // Also locks the row.
        return mustMove(connection, backup, epoch)
            ? ServiceRow.restart(connection, epoch, backup)
            : 0;
      });
    }
    return epoch;
  }

  /** Throws if the database has been used while this process was frozen. */
  private static boolean mustMove(Connection connection, String backup, long epoch)
      throws SQLException {
    ServiceRow.Identity identity = ServiceRow.identity(connection);
    long current = ServiceRow.state(connection).epoch();
    if (current > epoch || isUsed(identity, backup)) {
      throw new IllegalStateException(
          "a service or another restore has used the databases while this restore was running. Repeat the restore to check them again");
    }
    // Another restore of the same backup may have moved this database to an older epoch.
    return !backup.equals(identity.restored()) || current < epoch;
  }
}
