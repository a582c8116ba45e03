package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import cutline.backup.files.BackupFiles;
import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import cutline.backup.model.SavedConnector;
import cutline.backup.text.Words;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Recognizes a connector's saved events in Kafka, by the header {@code id} that its router adds.
 */
final class EventIds {

  private static final Pattern BYTEA = Pattern.compile("\\\\x(\\p{XDigit}{2})+");

  /** For each id, how many events with it haven't been found. Two outboxes may use the same ids. */
  private final Map<String, Integer> awaited = new HashMap<>();

  private final Set<String> housekeepingTopics;
  private final boolean hasHeartbeatEvents;
  private final LongSummaryStatistics timestamps = new LongSummaryStatistics();
  private long missing;

  EventIds(BackupFiles backup, SavedConnector saved) throws BackupException, IOException {
    housekeepingTopics = Connector.of(saved).housekeepingTopics(saved.heartbeatTables());
    hasHeartbeatEvents = !Collections.disjoint(saved.outboxes(), saved.heartbeatTables());
    Map<SavedConnector.Table, Connector.Router> routers = new HashMap<>();
    for (SavedConnector.Table table : saved.outboxes()) {
      routers.put(
          table,
          Connector.of(saved)
              .router(table)
              .orElseThrow(() -> backup.damaged(Manifest.FILE, "has an outbox without a router")));
    }
    Event.forEach(backup, saved, event -> add(event, requireNonNull(routers.get(event.table()))));
  }

  private void add(Event event, Connector.Router router) {
    awaited.merge(asInHeader(String.valueOf(event.row().get(router.idColumn()))), 1, Integer::sum);
    missing++;
    String time = event.row().get(router.timeColumn());
    if (time != null) {
      timestamps.accept(earliestMillis(time));
    }
  }

  /** Returns a lower bound for a time that is written as a number, or in any time zone. */
  private static long earliestMillis(String time) {
    if (time.matches("\\d{1,18}")) {
      return Long.parseLong(time);
    }
    try {
      return LocalDate.parse(time.replaceFirst(" .*", ""))
          .atStartOfDay(ZoneOffset.MAX)
          .toInstant()
          .toEpochMilli();
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  /** Returns the old times that the router gives to the events' records, in milliseconds. */
  LongSummaryStatistics timestamps() {
    return timestamps;
  }

  private static String asInHeader(String id) {
    return BYTEA.matcher(id).matches()
        ? Base64.getEncoder().encodeToString(HexFormat.of().parseHex(id.substring(2)))
        : id;
  }

  boolean contains(ConsumerRecord<?, ?> record) {
    return ids(record).anyMatch(awaited::containsKey);
  }

  boolean isHousekeeping(ConsumerRecord<?, ?> record) {
    return housekeepingTopics.contains(record.topic());
  }

  /** A heartbeat that is inserted into an outbox looks like any new event. */
  boolean mayBeHeartbeat(ConsumerRecord<?, ?> record) {
    return hasHeartbeatEvents && ids(record).findAny().isPresent();
  }

  /** Counts the record as found, and returns whether its event was still missing. */
  boolean find(ConsumerRecord<?, ?> record) {
    Optional<String> id = ids(record).filter(each -> awaited.getOrDefault(each, 0) > 0).findFirst();
    if (id.isPresent()) {
      awaited.merge(id.get(), -1, Integer::sum);
      missing--;
    }
    return id.isPresent();
  }

  long missing() {
    return missing;
  }

  /** Returns words such as "2 of 40 replayed events (id 7, 9)". */
  String describeMissing(long total) {
    List<String> ids =
        awaited.keySet().stream().filter(id -> awaited.getOrDefault(id, 0) > 0).toList();
    return "%d of %s (id %s)"
        .formatted(missing, Words.count(total, "replayed event"), Words.some(ids));
  }

  private static Stream<String> ids(ConsumerRecord<?, ?> record) {
    return Stream.of(record.headers().toArray())
        .filter(header -> header.key().equals("id"))
        .map(EventIds::text);
  }

  /** Kafka Connect writes a header as plain text, or as JSON with or without a schema. */
  private static String text(Header header) {
    String text = header.value() == null ? "null" : new String(header.value(), UTF_8);
    if (!text.startsWith("\"") && !text.startsWith("{\"schema\"")) {
      return text;
    }
    try {
      JsonNode json = JsonMapper.shared().readTree(text);
      return (json.isObject() ? json.path("payload") : json).asString(text);
    } catch (JacksonException e) {
      return text;
    }
  }
}
