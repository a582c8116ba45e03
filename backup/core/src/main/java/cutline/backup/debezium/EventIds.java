package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.files.BackupFiles;
import cutline.backup.model.BackupException;
import cutline.backup.model.SavedConnector;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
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
  private long missing;

  EventIds(BackupFiles backup, SavedConnector saved) throws BackupException, IOException {
    housekeepingTopics = Connector.of(saved).housekeepingTopics(saved.heartbeatTables());
    Map<SavedConnector.Table, String> columns = new HashMap<>();
    for (SavedConnector.Table table : saved.outboxes()) {
      Connector.of(saved).router(table).ifPresent(router -> columns.put(table, router.idColumn()));
    }
    Event.forEach(
        backup,
        saved,
        event -> {
          String id = String.valueOf(event.row().get(columns.get(event.table())));
          awaited.merge(asInHeader(id), 1, Integer::sum);
          missing++;
        });
  }

  private static String asInHeader(String id) {
    return BYTEA.matcher(id).matches()
        ? Base64.getEncoder().encodeToString(HexFormat.of().parseHex(id.substring(2)))
        : id;
  }

  /** Returns whether a record is one of the events, or a heartbeat or the like. */
  boolean isFromConnector(ConsumerRecord<?, ?> record) {
    return ids(record).anyMatch(awaited::containsKey)
        || housekeepingTopics.contains(record.topic());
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
