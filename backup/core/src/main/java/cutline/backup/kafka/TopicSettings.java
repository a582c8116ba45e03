package cutline.backup.kafka;

import cutline.backup.model.Manifest;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

/**
 * The settings of a topic that are saved, and those that must be lifted for its restored records.
 */
final class TopicSettings {

  private static final String CLEANUP = "cleanup.policy";
  private static final String MAX_SIZE = "max.message.bytes";
  private static final String RETENTION = "retention.ms";
  private static final String RETENTION_SIZE = "retention.bytes";
  private static final String MAX_AGE = "message.timestamp.before.max.ms";
  private static final String MAX_LEAD = "message.timestamp.after.max.ms";

  /** These are saved even if they come from the broker, because the next broker's may differ. */
  private static final Set<String> ALWAYS =
      Set.of(
          CLEANUP,
          MAX_SIZE,
          RETENTION,
          RETENTION_SIZE,
          MAX_AGE,
          MAX_LEAD,
          "message.timestamp.type");

  private static final int MAX_BATCH_SIZE = 256 << 10;

  /** Consumers get at least this long to catch up. */
  private static final Duration GRACE = Duration.ofDays(1);

  /** A summary of a topic's saved records. */
  record Backlog(LongSummaryStatistics sizes, LongSummaryStatistics timestamps) {
    Backlog() {
      this(new LongSummaryStatistics(), new LongSummaryStatistics());
    }

    void add(SavedRecord record) {
      sizes.accept(record.maxSize());
      if (record.timestamp() >= 0) {
        timestamps.accept(record.timestamp());
      }
    }
  }

  private TopicSettings() {}

  static Map<String, String> of(Config config) {
    return config.entries().stream()
        .filter(entry ->
            ALWAYS.contains(entry.name())
                || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .filter(entry -> entry.value() != null && !entry.name().endsWith(".throttled.replicas"))
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  /**
   * Returns the settings in which an existing topic must match the saved one, unless it has no
   * limit.
   */
  static List<String> essential(Manifest.Topic saved) {
    return saved.whole() && expires(saved.settings())
        ? List.of(CLEANUP, RETENTION, RETENTION_SIZE)
        : List.of(CLEANUP);
  }

  private static boolean expires(Map<String, String> settings) {
    return settings.getOrDefault(CLEANUP, "delete").contains("delete");
  }

  /** Kafka's limit on a record's size also applies to a batch. */
  static int batchSize(Map<String, String> settings) {
    return settings.get(MAX_SIZE) instanceof String limit
        ? Math.min(MAX_BATCH_SIZE, Integer.parseInt(limit))
        : MAX_BATCH_SIZE;
  }

  static boolean isCompacted(Map<String, String> settings) {
    return settings.getOrDefault(CLEANUP, "").contains("compact");
  }

  /** Returns new values for the settings that would make Kafka reject or delete the backlog. */
  static Map<String, String> lifted(Map<String, String> settings, Backlog backlog) {
    Map<String, String> lifted = new TreeMap<>();
    BiPredicate<String, Long> isBelow =
        (key, needed) -> {
          long limit = Long.parseLong(settings.getOrDefault(key, "-1"));
          return limit >= 0 && limit < needed;
        };
    if (isBelow.test(MAX_SIZE, backlog.sizes().getMax())) { // It may have been compressed.
      lifted.put(MAX_SIZE, Long.toString(backlog.sizes().getMax()));
    }
    if (isBelow.test(RETENTION_SIZE, backlog.sizes().getSum())) {
      lifted.put(RETENTION_SIZE, "-1");
    }
    if (backlog.timestamps().getCount() > 0) {
      long now = System.currentTimeMillis();
      long age = now + GRACE.toMillis() - backlog.timestamps().getMin();
      if (isBelow.test(RETENTION, age)) {
        lifted.put(RETENTION, "-1");
      }
      if (isBelow.test(MAX_AGE, age)) {
        lifted.put(MAX_AGE, Long.toString(Long.MAX_VALUE));
      }
      if (isBelow.test(MAX_LEAD, backlog.timestamps().getMax() - now)) {
        lifted.put(MAX_LEAD, Long.toString(Long.MAX_VALUE));
      }
    }
    if (!expires(settings)) {
      lifted.keySet().removeAll(Set.of(RETENTION, RETENTION_SIZE));
    }
    return lifted;
  }
}
