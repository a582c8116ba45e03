package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReceiverTest extends ServiceFixture {

  private static Receiver receiver(Service service, DataSource source) {
    Database database = new Database(source);
    Cuts cuts = new Cuts(service, database);
    return new Receiver(service, database, cuts, ServiceFixture::store, new Retries(_ -> {}));
  }

  /** For example, the pool may hand out a connection on which somebody has left a COPY open. */
  @Test
  void aReceiverThatIsStuckOutsideAHandlerIsReported() throws Exception {
    DataSource source = database("stuck-receiver");
    Receiver receiver = receiver(idle("stuck-receiver", source), source);
    Duration later = Receiver.now().plus(Receiver.STUCK_TIMEOUT).plusNanos(1);
    assertThat(receiver.blocked(later)).contains("stuck");

    execute(source, "UPDATE cutline.service SET relay_ready = false"); // Makes the run return.
    receiver.run();
    assertThat(receiver.blocked(later)).isNull();
  }

  @Test
  void aReceiverThatCannotJoinItsGroupIsReported() throws Exception {
    DataSource source = database("shut-out");
    Receiver receiver = receiver(idle("shut-out", source), source);
    receiver.countPoll(false);
    assertThat(receiver.blocked(Receiver.now())).isNull();
    for (int i = 0; i < 1_000; i++) {
      receiver.countPoll(false);
    }
    assertThat(receiver.blocked(Receiver.now())).contains("unable to join its consumer group");
    receiver.countPoll(true);
    assertThat(receiver.blocked(Receiver.now())).isNull();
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
