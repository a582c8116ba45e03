package cutline.backup.kafka;

import cutline.backup.model.Manifest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
  private static final String TOMBSTONE_RETENTION = "delete.retention.ms";
  private static final String MAX_AGE = "message.timestamp.before.max.ms";
  private static final String MAX_LEAD = "message.timestamp.after.max.ms";

  /** These are saved even if they come from the broker, because the next broker's may differ. */
  private static final Set<String> ALWAYS =
      Set.of(
          CLEANUP,
          MAX_SIZE,
          RETENTION,
          RETENTION_SIZE,
          TOMBSTONE_RETENTION,
          MAX_AGE,
          MAX_LEAD,
          "message.timestamp.type");

  private static final int MAX_BATCH_SIZE = 256 << 10;

  /** Consumers get at least this long to catch up. */
  private static final Duration GRACE = Duration.ofDays(1);

  /** Some people write a huge number instead of -1. */
  private static final Duration FOREVER = Duration.ofDays(10 * 365);

  /** A summary of a topic's saved records. */
  record Backlog(LongSummaryStatistics sizes, LongSummaryStatistics timestamps, LongAdder keyless) {
    Backlog() {
      this(new LongSummaryStatistics(), new LongSummaryStatistics(), new LongAdder());
    }

    void add(SavedRecord record) {
      sizes.accept(record.maxSize());
      if (record.key() == null) {
        keyless.increment();
      }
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

  /** Returns the settings with which an existing topic would keep less than the saved one did. */
  static List<String> lossy(Map<String, String> existing, Manifest.Topic saved) {
    List<String> keys = new ArrayList<>();
    if (isCompacted(existing) != isCompacted(saved.settings())
        || expires(existing) != expires(saved.settings())) {
      keys.add(CLEANUP);
    }
    if (saved.whole() && expires(saved.settings())) {
      Stream.of(RETENTION, RETENTION_SIZE)
          .filter(key -> limit(existing, key) < limit(saved.settings(), key))
          .forEach(keys::add);
    }
    return keys;
  }

  /** Returns {@code Long.MAX_VALUE} if there is no limit. */
  private static long limit(Map<String, String> settings, String key) {
    long limit = Long.parseLong(settings.getOrDefault(key, "-1"));
    return limit < 0 ? Long.MAX_VALUE : limit;
  }

  static boolean isKeptForever(Map<String, String> settings) {
    return !expires(settings) || limit(settings, RETENTION) >= FOREVER.toMillis();
  }

  static Duration tombstoneRetention(Map<String, String> settings) {
    return Duration.ofMillis(Long.parseLong(settings.getOrDefault(TOMBSTONE_RETENTION, "0")));
  }

  private static boolean expires(Map<String, String> settings) {
    return settings.getOrDefault(CLEANUP, "delete").contains("delete");
  }

  /**
   * Kafka's limit on a record's size also applies to a batch, whose compressed size the producer
   * only estimates.
   */
  static int batchSize(Map<String, String> settings) {
    return (int) Math.min(MAX_BATCH_SIZE, limit(settings, MAX_SIZE) / 2);
  }

  static boolean isCompacted(Map<String, String> settings) {
    return settings.getOrDefault(CLEANUP, "").contains("compact");
  }

  /** Returns new values for the settings that would make Kafka reject or delete the backlog. */
  static Map<String, String> lifted(Map<String, String> settings, Backlog backlog) {
    Map<String, String> lifted = new TreeMap<>();
    BiPredicate<String, Long> isBelow = (key, needed) -> limit(settings, key) < needed;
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
    if (rejectsKeyless(settings, backlog)) {
      lifted.put(CLEANUP, "delete");
      if (!expires(settings)) {
        lifted.putAll(Map.of(RETENTION, "-1", RETENTION_SIZE, "-1"));
      }
    }
    return lifted;
  }

  /**
   * A compacted topic accepts no record without a key, but may have some from before it was
   * compacted.
   */
  private static boolean rejectsKeyless(Map<String, String> settings, Backlog backlog) {
    return isCompacted(settings) && backlog.keyless().sum() > 0;
  }

  /**
   * Returns an existing topic's settings, with its compaction on again if the backlog needs it off.
   */
  static Map<String, String> withSavedCleanup(
      Map<String, String> existing, Manifest.Topic saved, Backlog backlog) {
    Map<String, String> settings = new TreeMap<>(existing);
    if (rejectsKeyless(saved.settings(), backlog)) {
      settings.put(CLEANUP, saved.settings().getOrDefault(CLEANUP, "compact"));
    }
    return settings;
  }
}
