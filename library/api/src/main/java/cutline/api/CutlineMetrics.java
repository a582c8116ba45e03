package cutline.api;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;

/**
 * Micrometer metrics for a node. {@code cutline.peers.connected} is the number of connected peers,
 * and {@code cutline.snapshot.age} is the number of seconds since the node last took a complete
 * snapshot. The tag {@code process} is the node's name.
 */
public final class CutlineMetrics implements MeterBinder {

  private final Cutline<?, ?, ?> node;

  /** Creates the metrics for a node. They replace those of an earlier node with the same name. */
  public CutlineMetrics(Cutline<?, ?, ?> node) {
    this.node = node;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    bind(registry, Gauge.builder("cutline.peers.connected", node.connected, peers -> peers.size()));
    bind(
        registry,
        Gauge.builder("cutline.snapshot.age", node, CutlineMetrics::age).baseUnit("seconds"));
  }

  private void bind(MeterRegistry registry, Gauge.Builder<?> gauge) {
    gauge.tag("process", node.name);
    registry.remove(gauge.register(registry));
    gauge.register(registry);
  }

  private static double age(Cutline<?, ?, ?> node) {
    Long last = node.lastSnapshot;
    return last == null
        ? Double.NaN
        : (System.nanoTime() - last) / (double) TimeUnit.SECONDS.toNanos(1);
  }
}
