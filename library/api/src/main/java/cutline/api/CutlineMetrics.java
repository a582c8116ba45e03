package cutline.api;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;

/**
 * Micrometer metrics for a node. The tag {@code process} is the node's name.
 *
 * <ul>
 *   <li>{@code cutline.up}: 1 if the node {@linkplain Node#isUp can commit calls}, otherwise 0
 *   <li>{@code cutline.peers.connected}: the number of connected peers
 *   <li>{@code cutline.snapshot.age}: the seconds since the node last took a complete snapshot or
 *       checkpoint, or else since it started
 *   <li>{@code cutline.timer.lag}: the seconds by which the earliest timer is overdue, for example
 *       because it keeps failing; 0 if none is due
 *   <li>{@code cutline.channel.backlog}: for each {@code peer}, the messages that it hasn't
 *       acknowledged
 *   <li>{@code cutline.channel.blocked}: for each {@code peer}, 1 if the channel from it is
 *       blocked, otherwise 0
 * </ul>
 */
public final class CutlineMetrics implements MeterBinder {

  private final Node<?, ?, ?> node;

  /** Creates the metrics for a node. They replace those of an earlier node with the same name. */
  public CutlineMetrics(Node<?, ?, ?> node) {
    this.node = node;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    bind(registry, Gauge.builder("cutline.up", node, each -> each.isUp() ? 1 : 0));
    bind(
        registry,
        Gauge.builder("cutline.peers.connected", node, each -> each.connectedPeers().size()));
    bind(
        registry,
        Gauge.builder("cutline.snapshot.age", node, CutlineMetrics::age).baseUnit("seconds"));
    bind(
        registry,
        Gauge.builder("cutline.timer.lag", node, CutlineMetrics::lag).baseUnit("seconds"));
    for (String peer : node.others) {
      bind(
          registry,
          Gauge.builder(
                  "cutline.channel.backlog",
                  node.gauges.backlogs,
                  all -> all.getOrDefault(peer, 0L))
              .tag("peer", peer));
      bind(
          registry,
          Gauge.builder(
                  "cutline.channel.blocked",
                  node.gauges.blocked,
                  all -> all.getOrDefault(peer, false) ? 1 : 0)
              .tag("peer", peer));
    }
  }

  private void bind(MeterRegistry registry, Gauge.Builder<?> gauge) {
    gauge.tag("process", node.name);
    registry.remove(gauge.register(registry));
    gauge.register(registry);
  }

  private static double lag(Node<?, ?, ?> node) {
    return Math.max(0, System.currentTimeMillis() / 1e3 - node.gauges.earliestTimer / 1e9);
  }

  private static double age(Node<?, ?, ?> node) {
    return (System.nanoTime() - node.gauges.lastSnapshot) / (double) TimeUnit.SECONDS.toNanos(1);
  }
}
