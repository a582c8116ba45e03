package cutline.backup.model;

import static java.util.Objects.requireNonNull;

import cutline.backup.text.Words;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Debezium connector that publishes outboxes, as a {@link Manifest} describes it.
 *
 * @param name its name in Kafka Connect
 * @param database the name of its database in the configuration
 * @param version Debezium's version
 * @param slot its replication slot
 * @param plugin the slot's output plug-in, such as {@code pgoutput}
 * @param outboxes the tables whose inserts it publishes
 * @param heartbeatTables the tables that its {@code heartbeat.action.query} mentions
 * @param settings its settings, without those that are withheld
 * @param withheld the keys of the settings that a restore has to be given, such as passwords
 * @param events the number of saved events: those that it hadn't confirmed
 */
public record SavedConnector(
    String name,
    String database,
    String version,
    String slot,
    String plugin,
    List<Table> outboxes,
    List<Table> heartbeatTables,
    Map<String, String> settings,
    List<String> withheld,
    long events) {

  /** What PostgreSQL accepts as the name of a slot. */
  public static final Pattern SLOT = Pattern.compile("[a-z0-9_]{1,63}");

  /**
   * A table. Its names have no quotes.
   *
   * @param schema the name of its schema
   * @param name its own name
   */
  public record Table(String schema, String name) {
    /** Requires both names. */
    public Table {
      requireNonNull(schema);
      requireNonNull(name);
    }

    /** {@return the name that Debezium uses, such as {@code public.outbox}} */
    @Override
    public String toString() {
      return schema + "." + name;
    }
  }

  /** Copies the collections, and checks the names that are part of a file's name. */
  public SavedConnector {
    requireNonNull(name);
    requireNonNull(plugin);
    outboxes = List.copyOf(outboxes);
    heartbeatTables = List.copyOf(heartbeatTables);
    settings = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(settings)));
    withheld = List.copyOf(withheld);
    if (!Database.NAME.matcher(database).matches() || !SLOT.matcher(slot).matches()) {
      throw new IllegalArgumentException("invalid database or slot in connector " + name);
    }
  }

  /** {@return the name of the file with the saved events} */
  public String file() {
    return "%s.%s.events.ndjson.gz".formatted(database, slot);
  }

  /** {@return its name and what it reads, for people} */
  public String summary() {
    String tables = outboxes.stream().map(Table::toString).collect(Collectors.joining(", "));
    return "%s: %s in %s (Debezium %s, %s, slot %s)"
        .formatted(name, tables, database, version, plugin, slot);
  }

  /** {@return how much is saved, for people} */
  public String extent() {
    return Words.count(events, "event") + " from its slot";
  }
}
