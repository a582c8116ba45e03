package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReceiverTest extends ServiceFixture {

  /** For example, the pool may hand out a connection on which somebody has left a COPY open. */
  @Test
  void aReceiverThatIsStuckOutsideAHandlerIsReported() throws Exception {
    DataSource source = database("stuck-receiver");
    Service service = idle("stuck-receiver", source);
    Database database = new Database(source);
    Receiver receiver =
        new Receiver(
            service,
            database,
            new Cuts(service, database),
            ServiceFixture::store,
            new Retries(_ -> {}));
    Duration later = Receiver.now().plus(Receiver.STUCK_TIMEOUT).plusNanos(1);
    assertThat(receiver.blocked(later)).contains("stuck");

    execute(source, "UPDATE cutline.service SET relay_ready = false"); // Makes the run return.
    receiver.run();
    assertThat(receiver.blocked(later)).isNull();
  }

  /** With more instances than partitions, an empty assignment is normal. */
  @Test
  void onlyAConsumerThatKeepsWaitingForAnAssignmentIsShutOut() throws Exception {
    DataSource source = database("shut-out");
    Database database = new Database(source);
    Confirmations confirmations = new Confirmations(idle("shut-out", source), database);
    String id = ServiceRow.state(database).id();
    var positions =
        new TopicPositions(
            database, id, new MockConsumer<>("earliest"), confirmations, new Handled());
    Duration later = Receiver.now().plus(TopicPositions.MAX_REBALANCE.multipliedBy(2));
    assertThat(positions.isShutOut(Receiver.now())).isFalse();
    assertThat(positions.isShutOut(later)).isTrue();
    positions.onPartitionsAssigned(List.of());
    assertThat(positions.isShutOut(later)).isFalse();
    positions.onPartitionsLost(List.of(new TopicPartition("topic", 0)));
    assertThat(positions.isShutOut(later)).isTrue();
  }

  /**
   * If a restarted instance handled the early copy, Kafka might never get the messages in order.
   */
  @Test
  @Tag("long")
  void anEarlyCopyIsLeftBehindBeforeItsPredecessorIsHandled() throws Exception {
    DataSource database = database("early-copy");
    MessageHandler storePosition =
        (connection, _, message) -> {
          String position = text(message) + " at " + TopicPositions.read(connection).get(0);
          Sql.update(connection, "INSERT INTO effect VALUES (?)", position);
        };
    Service service = start("early-copy", database, storePosition);
    awaitJoined(database);
    service.close();
    String topic = Broker.topic(service.epoch(), service.name());
    try (var producer = service.broker().producer()) {
      for (var each : List.of(record(0, 2, 0), record(0, 3, 0), record(0, 1, 0))) {
        producer
            .send(new ProducerRecord<>(topic, 0, each.key(), each.value(), each.headers()))
            .get();
      }
    }
    start("early-copy", database, storePosition);
    awaitEffects(database, "0/1 at 2");
  }
}
