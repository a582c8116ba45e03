package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * The table {@code cutline.topic}, which contains the positions up to which this service has read
 * its Kafka topic. After a failover that has lost commits, these positions are as old as the
 * database's other data. So the service receives the messages again whose effects were lost.
 */
final class TopicPositions implements ConsumerRebalanceListener {

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final String STORE =
      "INSERT INTO cutline.topic SELECT * FROM unnest(?::bigint[], ?::bigint[])"
          + " ON CONFLICT (partition) DO UPDATE SET next = excluded.next";

  private final Database database;
  private final String id;
  private final Consumer<String, byte[]> consumer;
  private final Confirmations confirmations;
  private final Handled handled;
  private Map<Integer, Long> stored = Map.of();
  private long storeAt = System.nanoTime();
  private boolean isInGroup;

  /** {@code id} is the id of the database, which changes when the service joins again. */
  TopicPositions(
      Database database,
      String id,
      Consumer<String, byte[]> consumer,
      Confirmations confirmations,
      Handled handled) {
    this.database = database;
    this.id = id;
    this.consumer = consumer;
    this.confirmations = confirmations;
    this.handled = handled;
  }

  /** Returns the offset of the next record to read in each partition that has been read before. */
  static Map<Integer, Long> read(Connection connection) throws SQLException {
    String sql = "SELECT partition, next FROM cutline.topic";
    return Sql.map(connection, row -> row.getInt(1), row -> row.getLong(2), sql);
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    isInGroup = true;
    try {
      confirmations.load();
      Map<Integer, Long> positions =
          database.transaction(connection -> {
            ServiceRow.state(connection).requireId(id);
            return read(connection);
          });
      for (TopicPartition each : partitions) {
        Long next = positions.get(each.partition());
        if (next != null) {
          consumer.seek(each, next);
        }
      }
    } catch (Exception e) {
      throw new KafkaException("could not find out where to continue reading", e);
    }
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    isInGroup = false;
  }

  /** Returns whether the consumer has an assignment, which may be empty. */
  boolean isInGroup() {
    return isInGroup;
  }

  /**
   * Stores the positions if it is time to do so. Call this only when all messages that were read
   * have been handled. Returns false if the service has joined again, which means that this may be
   * another database, such as a standby that has become the primary.
   */
  boolean storeIfDue() throws Exception {
    if (System.nanoTime() - storeAt < 0) {
      return true;
    }
    storeAt = System.nanoTime() + INTERVAL.toNanos();
    Map<Integer, Long> positions = new HashMap<>();
    consumer.assignment().forEach(each -> positions.put(each.partition(), consumer.position(each)));
    return store(positions);
  }

  /**
   * Stores the position after a message that has arrived too early, so that no instance handles
   * this copy when it reads the partition again. Otherwise, the sender might never send another
   * copy, and after a failover, the service couldn't read the messages in order.
   */
  void storeAfter(ConsumerRecord<String, byte[]> skipped) throws Exception {
    if (!store(Map.of(skipped.partition(), skipped.offset() + 1))) {
      throw new IllegalStateException("this service has stopped, or has to join again");
    }
  }

  private boolean store(Map<Integer, Long> positions) throws Exception {
    return database.transaction(connection -> {
      ServiceRow.State state = ServiceRow.state(connection);
      boolean isSame = state.hasJoined() && state.id().equals(id);
      if (isSame && !positions.equals(stored)) {
        handled.checkAll(connection);
        long[] partitions = Sql.column(positions.keySet(), Integer::longValue);
        Sql.update(connection, STORE, partitions, Sql.column(positions.values(), n -> n));
        stored = positions;
      }
      return isSame;
    });
  }
}
