package cutline.api;

import cutline.api.Gauges.Unanswered;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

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
 *   <li>{@code cutline.self.backlog} and {@code cutline.self.blocked}: the same for the messages
 *       that the node sends to itself
 *   <li>{@code cutline.clients.unanswered}: the clients' requests that have no reply
 *   <li>{@code cutline.clients.age}: the seconds since the oldest of them was made; 0 if there is
 *       none
 *   <li>{@code cutline.service.unanswered} and {@code cutline.service.age}: the same for the
 *       requests to each {@code service}
 *   <li>{@code cutline.service.forgotten}: the {@linkplain Node#forgottenRequests forgotten
 *       requests} to all services
 *   <li>{@code cutline.journal.entries}: the kept replies, and the records of requests to services
 *       and of their answers
 *   <li>{@code cutline.journal.size}: their bytes in the store, without its indexes
 * </ul>
 *
 * <p>The channels' metrics also list each service as a {@code peer}.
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
        Gauge.builder("cutline.timer.lag", node, each -> since(each.gauges.earliestTimer))
            .baseUnit("seconds"));
    bindRequests(registry, "cutline.clients", "", Tags.empty());
    node.services.forEach(
        service -> bindRequests(registry, "cutline.service", service, Tags.of("service", service)));
    bind(
        registry,
        Gauge.builder("cutline.service.forgotten", node.gauges, all -> all.journal.listed()));
    bind(
        registry,
        Gauge.builder("cutline.journal.entries", node.gauges, all -> all.journal.entries()));
    bind(
        registry,
        Gauge.builder("cutline.journal.size", node.gauges, all -> all.journal.bytes())
            .baseUnit("bytes"));
    bindChannel(registry, "cutline.self", node.name, Tags.empty());
    Stream.concat(node.others.stream(), node.services.stream())
        .forEach(peer -> bindChannel(registry, "cutline.channel", peer, Tags.of("peer", peer)));
  }

  private void bindChannel(MeterRegistry registry, String prefix, String peer, Tags tags) {
    bind(
        registry,
        Gauge.builder(prefix + ".backlog", node.gauges.backlogs, all -> all.getOrDefault(peer, 0L))
            .tags(tags));
    bind(
        registry,
        Gauge.builder(
                prefix + ".blocked",
                node.gauges.blocked,
                all -> all.getOrDefault(peer, false) ? 1 : 0)
            .tags(tags));
  }

  private void bindRequests(MeterRegistry registry, String prefix, String service, Tags tags) {
    Function<Gauges, Unanswered> measured =
        gauges -> gauges.unanswered.getOrDefault(service, Unanswered.NONE);
    bind(
        registry,
        Gauge.builder(prefix + ".unanswered", node.gauges, all -> measured.apply(all).count())
            .tags(tags));
    bind(
        registry,
        Gauge.builder(prefix + ".age", node.gauges, all -> since(measured.apply(all).oldest()))
            .tags(tags)
            .baseUnit("seconds"));
  }

  private void bind(MeterRegistry registry, Gauge.Builder<?> gauge) {
    gauge.tag("process", node.name);
    registry.remove(gauge.register(registry));
    gauge.register(registry);
  }

  private static double since(long time) {
    return Math.max(0, System.currentTimeMillis() / 1e3 - time / 1e9);
  }

  private static double age(Node<?, ?, ?> node) {
    return (System.nanoTime() - node.gauges.lastSnapshot) / (double) TimeUnit.SECONDS.toNanos(1);
  }
}
