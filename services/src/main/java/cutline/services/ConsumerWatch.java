package cutline.services;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * Notices if a consumer's fetches or heartbeats have stopped, which the consumer doesn't report.
 * Either can stop alone, because each has its own connection.
 */
final class ConsumerWatch {

  private final Broker broker;
  private final Consumer<String, byte[]> consumer;
  private final String group;
  private final long maxSilentPolls;
  private long silentPolls;
  private double heartbeats;
  private int missed;
  private long checkedAt = System.nanoTime();

  ConsumerWatch(Broker broker, Consumer<String, byte[]> consumer, String group, Duration poll) {
    this.broker = broker;
    this.consumer = consumer;
    this.group = group;
    maxSilentPolls = Broker.MAX_FAILOVER.dividedBy(poll);
  }

  /** Call this after each poll. Throws if the consumer should be replaced. */
  void requireProgress(boolean hasRecords) throws Exception {
    silentPolls = !hasRecords && isSilent() ? silentPolls + 1 : 0;
    if (silentPolls >= maxSilentPolls) {
      // If new connections fail, this throws, and other instances take over the partitions.
      broker.clusterId();
      silentPolls = 0;
    }
    if (System.nanoTime() - checkedAt > broker.heartbeatCheckInterval().toNanos()) {
      double total = Broker.value(consumer.metrics(), "heartbeat-total");
      missed = total == heartbeats && isGroupSettled() ? missed + 1 : 0;
      if (missed > 1) { // At the first check, the coordinator may only just have come back.
        throw new KafkaException(
            "this instance has stopped sending heartbeats to Kafka: it may be unable to join its consumer group, or its logger may be failing");
      }
      heartbeats = total;
      checkedAt = System.nanoTime();
    }
  }

  private boolean isSilent() {
    return !Broker.isPositive(consumer.metrics(), "fetch-rate")
        && !consumer.paused().containsAll(consumer.assignment());
  }

  /**
   * Heartbeats also stop during a rebalance, or while the group's coordinator is offline. Don't
   * replace the consumer then: it can still read its partitions, but a new one couldn't join the
   * group. An offline coordinator makes this method wait for 10 seconds.
   */
  private boolean isGroupSettled() throws Exception {
    try {
      return !broker.isRebalancing(group);
    } catch (ExecutionException e) {
      return e.getCause() instanceof GroupIdNotFoundException; // Kafka deletes empty groups.
    }
  }
}
