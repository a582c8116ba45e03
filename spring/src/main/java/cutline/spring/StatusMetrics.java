package cutline.spring;

import cutline.services.Service;
import cutline.services.Status;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a service's status as gauges. If the database doesn't answer, they share one query and
 * its timeout, so that the application's other metrics can still be collected.
 */
final class StatusMetrics implements MeterBinder {

  /** Prometheus waits 10 seconds by default. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** How long the gauges reuse a query's result or failure, so that one scrape runs one query. */
  private static final Duration MAX_AGE = Duration.ofMillis(500);

  private final Service service;
  private @Nullable FutureTask<Status> query;
  private long until;
  private volatile long endedAt;

  StatusMetrics(Service service) {
    this.service = service;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Map.<String, ToDoubleFunction<Status>>of(
            "cutline.messages.unconfirmed",
            Status::unconfirmed,
            "cutline.messages.oldest.seconds",
            status -> status.oldest().toSeconds(),
            "cutline.messages.set.aside",
            Status::setAside,
            "cutline.backup.age.seconds",
            StatusMetrics::backupAge)
        .forEach((name, figure) ->
            Gauge.builder(name, this, each -> each.read(figure)).register(registry));
  }

  private static double backupAge(Status status) {
    Instant last = status.lastBackup();
    return last == null ? Double.NaN : Duration.between(last, Instant.now()).toSeconds();
  }

  private Status status() throws Exception {
    try {
      return service.status();
    } finally {
      endedAt = System.nanoTime();
    }
  }

  private synchronized double read(ToDoubleFunction<Status> figure) {
    if (query == null || (query.isDone() && System.nanoTime() - endedAt > MAX_AGE.toNanos())) {
      FutureTask<Status> next = new FutureTask<>(this::status);
      Thread.ofPlatform().daemon().start(next); // If this fails, the next call must try again.
      query = next;
      until = System.nanoTime() + TIMEOUT.toNanos();
    }
    try {
      return figure.applyAsDouble(query.get(until - System.nanoTime(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException | TimeoutException e) {
      return Double.NaN; // The health check reports the error.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Double.NaN;
    }
  }
}
