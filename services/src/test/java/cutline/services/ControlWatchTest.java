package cutline.services;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ControlWatchTest extends ServiceFixture {

  /** A client's thread adds metrics for each broker to which it connects. */
  public static final class FailingReporter extends JmxReporter {
    @Override
    public void metricChange(KafkaMetric metric) {
      if (Thread.currentThread().getName().startsWith("kafka-admin-client-thread")) {
        throw new AssertionError("this error ends the client's thread");
      }
    }
  }

  @Test
  void aClientWhoseThreadHasDiedIsNoticed() {
    Map<String, Object> settings = new HashMap<>(Servers.KAFKA.settings());
    settings.put("metric.reporters", FailingReporter.class.getName());
    try (ControlWatch watch = new ControlWatch(new Broker(settings), 1)) {
      await()
          .dontCatchUncaughtExceptions()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThatThrownBy(() -> watch.require("")).hasMessageContaining("has died"));
    }
  }
}
