package cutline.services;

import java.time.Duration;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Notices if the control topic is deleted and created again, which a consumer may miss. The service
 * must then join again, because its receivers recognize their Kafka cluster by that topic's id.
 */
final class ControlWatch implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofSeconds(3);

  private final Admin admin;
  private final long epoch;
  private @Nullable Future<String> answer;
  private long askAt = System.nanoTime() + INTERVAL.toNanos();

  ControlWatch(Broker broker, long epoch) {
    this.epoch = epoch;
    admin = broker.admin();
  }

  /**
   * Throws if Kafka has reported another id, or if the client can no longer ask. Never waits,
   * because the right to relay could expire.
   */
  void require(@Nullable String id) {
    if (answer != null
        && answer.state() == Future.State.SUCCESS
        && !answer.resultNow().equals(id)) {
      throw new KafkaException("the topic %s was deleted".formatted(Broker.controlTopic(epoch)));
    }
    if (answer != null
        && answer.state() == Future.State.FAILED
        && Errors.text(answer.exceptionNow()).contains("thread has exited")) {
      throw new KafkaException("the thread of Kafka's admin client has died");
    }
    // A thread that dies may leave its requests unanswered.
    Duration delay = answer == null || answer.isDone() ? Duration.ZERO : Broker.MAX_FAILOVER;
    if (System.nanoTime() - askAt >= delay.toNanos()) {
      answer = Broker.controlId(admin, epoch);
      askAt = System.nanoTime() + INTERVAL.toNanos();
    }
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
