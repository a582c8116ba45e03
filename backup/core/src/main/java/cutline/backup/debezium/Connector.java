package cutline.backup.debezium;

import cutline.backup.model.SavedConnector;
import cutline.backup.model.SavedConnector.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** What the settings of a Debezium connector mean. The defaults are Debezium's. */
record Connector(String name, Map<String, String> settings) {

  static final String CLASS = "io.debezium.connector.postgresql.PostgresConnector";
  static final String ROUTER = "io.debezium.transforms.outbox.EventRouter";

  private static final String RESTORED = "-restored-";

  /** A comma that is neither escaped nor part of a repetition such as {@code {1,2}}. */
  private static final Pattern SEPARATOR = Pattern.compile("(?<!\\\\),(?!\\d*})");

  /** The columns that an outbox router reads. {@code timeColumn} is empty if it uses none. */
  record Router(String idColumn, String payloadColumn, String timeColumn) {}

  static Connector of(SavedConnector saved) {
    return new Connector(saved.name(), saved.settings());
  }

  /** Returns the name that the connector had before any restore. */
  String originalName() {
    return name.replaceFirst(RESTORED + "\\p{XDigit}{8}$", "");
  }

  /** Returns a name for which Kafka Connect has no offsets. */
  String unusedName() {
    return originalName() + RESTORED + UUID.randomUUID().toString().substring(0, 8);
  }

  /** Also accepts the original name, so that a configuration still works after a restore. */
  boolean isNamed(Predicate<String> names) {
    return names.test(name) || names.test(originalName());
  }

  /** Kafka Connect also accepts a class's simple name, with or without "Connector". */
  boolean isDebezium() {
    return Set.of(CLASS, "PostgresConnector", "Postgres").contains(get("connector.class", ""));
  }

  String address() {
    return get("database.hostname", "") + ":" + get("database.port", "5432");
  }

  String dbname() {
    return get("database.dbname", "");
  }

  String slot() {
    return get("slot.name", "debezium");
  }

  /** Returns whether the settings of both name the same server, database and slot. */
  boolean sharesSlotWith(Connector other) {
    return address().equalsIgnoreCase(other.address())
        && dbname().equals(other.dbname())
        && slot().equals(other.slot());
  }

  boolean hasFailoverSlot() {
    return Boolean.parseBoolean(get("slot.failover", "false"));
  }

  String publication() {
    return get("publication.name", "dbz_publication");
  }

  String snapshotMode() {
    return get("snapshot.mode", "initial").toLowerCase(Locale.ROOT);
  }

  boolean isExactlyOnce() {
    return get("exactly.once.support", "").equalsIgnoreCase("required")
        || settings.containsKey("transaction.boundary");
  }

  boolean usesSchemaRegistry() {
    return settings.keySet().stream().anyMatch(key -> key.endsWith("schema.registry.url"));
  }

  boolean hasRouter() {
    return list("transforms").stream().anyMatch(this::isRouter);
  }

  /** Describes the settings that could drop an event, or the header with its id. */
  List<String> lossySettings() {
    List<String> lossy = new ArrayList<>();
    list("transforms").stream()
        .filter(alias -> !isRouter(alias))
        .forEach(alias -> lossy.add("the transform " + alias));
    if (get("errors.tolerance", "none").equalsIgnoreCase("all")) {
      lossy.add("errors.tolerance=all");
    }
    return lossy;
  }

  /** Returns whether the application sends its events with {@code pg_logical_emit_message}. */
  boolean routesMessages() {
    return list("transforms").stream()
        .anyMatch(
            alias -> transform(alias, "type", "").endsWith(".DecodeLogicalDecodingMessageContent"));
  }

  boolean capturesMessage(String prefix) {
    return includes("message.prefix", prefix) && !heartbeatMentions(prefix);
  }

  boolean captures(Table table) {
    return includes("schema", table.schema()) && includes("table", table.toString());
  }

  /** Returns whether the table holds Debezium's own heartbeats or signals. */
  boolean isHousekeeping(Table table) {
    return heartbeatMentions(table.name())
        || list("signal.data.collection").contains(table.toString());
  }

  boolean heartbeatMentions(String word) {
    Pattern mention = Pattern.compile("(?i)(?<!\\w)" + Pattern.quote(word) + "(?!\\w)");
    return !word.isEmpty() && mention.matcher(get("heartbeat.action.query", "")).find();
  }

  /** Returns the topics for heartbeats and the like, which hold no events. */
  Set<String> housekeepingTopics(List<Table> heartbeatTables) {
    String heartbeats =
        get("topic.heartbeat.prefix", get("heartbeat.topics.prefix", "__debezium-heartbeat"));
    Set<String> topics = new HashSet<>();
    topics.add(get("topic.heartbeat.name", topic(heartbeats, prefix())));
    topics.add(topic(prefix(), get("topic.transaction", "transaction")));
    topics.add(topic(prefix(), "message"));
    heartbeatTables.forEach(table -> topics.add(topic(prefix(), table.schema(), table.name())));
    return topics;
  }

  /** Returns the router that gets all of a table's inserts, if there is one. */
  Optional<Router> router(Table table) {
    return list("transforms").stream()
        .filter(alias -> isRouter(alias) && appliesTo(alias, table))
        .findFirst()
        .map(alias ->
            new Router(
                transform(alias, "table.field.event.id", "id"),
                transform(alias, "table.field.event.payload", "payload"),
                transform(alias, "table.field.event.timestamp", "")));
  }

  private boolean isRouter(String alias) {
    return transform(alias, "type", "").equals(ROUTER);
  }

  private boolean appliesTo(String alias, Table table) {
    String predicate = transform(alias, "predicate", "");
    if (predicate.isEmpty()) {
      return true;
    }
    boolean isNegated = Boolean.parseBoolean(transform(alias, "negate", "false"));
    String type = get("predicates.%s.type".formatted(predicate), "");
    if (type.endsWith("TopicNameMatches")) {
      String pattern = get("predicates.%s.pattern".formatted(predicate), "");
      return topic(prefix(), table.schema(), table.name()).matches(pattern) != isNegated;
    }
    return type.endsWith("RecordIsTombstone") && isNegated;
  }

  private String prefix() {
    return get("topic.prefix", get("database.server.name", ""));
  }

  private String topic(String... parts) {
    return String.join(get("topic.delimiter", "."), parts).replaceAll("[^\\w.-]", "_");
  }

  private boolean includes(String kind, String candidate) {
    Predicate<String> matches = pattern -> candidate.matches("(?i)" + pattern);
    List<String> included = filter(kind + ".include.list", kind + ".whitelist");
    return included.isEmpty()
        ? filter(kind + ".exclude.list", kind + ".blacklist").stream().noneMatch(matches)
        : included.stream().anyMatch(matches);
  }

  /** Debezium 2 requires {@code topic.prefix}, and ignores the filters' old names. */
  private List<String> filter(String key, String oldKey) {
    return list(settings.containsKey(key) || settings.containsKey("topic.prefix") ? key : oldKey);
  }

  private String transform(String alias, String key, String otherwise) {
    return get("transforms.%s.%s".formatted(alias, key), otherwise);
  }

  private List<String> list(String key) {
    return SEPARATOR
        .splitAsStream(get(key, ""))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  private String get(String key, String otherwise) {
    return settings.getOrDefault(key, otherwise).strip();
  }

  /** Leaves out the settings, which may include a password. */
  @Override
  public String toString() {
    return "connector " + name;
  }
}
