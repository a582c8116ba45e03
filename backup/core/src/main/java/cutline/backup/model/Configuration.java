package cutline.backup.model;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The databases and topics of one application, and how to reach them. {@code docs/backup/guide.md}
 * describes the JSON.
 */
public final class Configuration {

  private static final int DEFAULT_TIMEOUT_SECONDS = 60;

  /**
   * Topics, groups, slots or connectors.
   *
   * @param patterns their names, or regular expressions for them
   */
  public record Names(List<Pattern> patterns) {
    /**
     * {@return whether any pattern matches the whole name}
     *
     * @param name the name to look for
     */
    public boolean contains(String name) {
      return patterns.stream().anyMatch(pattern -> pattern.matcher(name).matches());
    }
  }

  /**
   * What Kafka doesn't know about a group that hasn't committed an offset yet.
   *
   * @param startsAtEarliest whether it starts at a partition's oldest record, rather than at its
   *     end
   * @param topics the topics that it reads
   */
  public record Group(boolean startsAtEarliest, Names topics) {}

  private final SortedMap<String, Database> databases = new TreeMap<>();
  private final Map<String, DumpOptions> dumpOptions = new TreeMap<>();
  private final Map<String, String> kafka = new TreeMap<>();
  private final Map<String, Group> groups = new TreeMap<>();
  private final @Nullable ConnectOptions connect;
  private final Names topics;
  private final Names wholeTopics;
  private final Names queueTopics;
  private final Names excludedTopics;
  private final Names excludedGroups;
  private final Names excludedSlots;
  private final Names excludedConnectors;
  private final boolean areHiddenGroupsExcluded;
  private final Duration timeout;

  /**
   * Reads a configuration file.
   *
   * @param file a JSON file in UTF-8
   * @return its content
   * @throws BackupException if the file is missing or invalid
   */
  public static Configuration read(Path file) throws BackupException {
    try {
      return parse(Files.readString(file));
    } catch (IOException e) {
      throw BackupException.ofFile("the configuration " + file + " can't be read", e);
    } catch (BackupException e) {
      throw BackupException.refused(file + ": " + e.getMessage());
    }
  }

  /**
   * Parses a configuration.
   *
   * @param json the text of a configuration file
   * @return its content
   * @throws BackupException if it is invalid
   */
  public static Configuration parse(String json) throws BackupException {
    try {
      return new Configuration(
          JsonMapper.shared()
              .reader()
              .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .readTree(json));
    } catch (JacksonException e) { // The parser's own message could quote a password.
      TokenStreamLocation at = requireNonNullElse(e.getLocation(), TokenStreamLocation.NA);
      throw BackupException.refused(
          "invalid JSON or a repeated key at line %d, column %d"
              .formatted(at.getLineNr(), at.getColumnNr()));
    }
  }

  private Configuration(JsonNode root) throws BackupException {
    object(
        root,
        "the configuration",
        "databases",
        "kafka",
        "topics",
        "wholeTopics",
        "queueTopics",
        "connect",
        "groups",
        "exclude",
        "timeoutSeconds");
    for (var each : object(root.path("databases"), "\"databases\"").properties()) {
      String name = each.getKey();
      require(
          Database.NAME.matcher(name).matches(),
          "name the database \"%s\" with only letters, digits, _ and -".formatted(name));
      require(
          databases.keySet().stream().noneMatch(name::equalsIgnoreCase),
          "two databases are named " + name);
      databases.put(
          name,
          Database.parse(
              name,
              object(
                      each.getValue(),
                      "database " + name,
                      "url",
                      "exclude",
                      "jobs",
                      "skip",
                      "accept",
                      "searchPath",
                      "loadedByHand")
                  .path("url")
                  .asString("")));
      dumpOptions.put(name, DumpOptions.parse(each.getValue()));
    }
    require(
        !root.path("exclude").has("schemas") && !root.path("exclude").has("tables"),
        "schemas and tables belong to one database: put their \"exclude\" beside its \"url\"");
    require(!databases.isEmpty(), "\"databases\" must list at least one database");

    for (var each : object(root.path("kafka"), "\"kafka\"").properties()) {
      require(
          each.getValue().isValueNode(),
          "Kafka's \"%s\" must be a string".formatted(each.getKey()));
      kafka.put(each.getKey(), each.getValue().asString());
    }
    topics = names(root, "topics");
    wholeTopics = names(root, "wholeTopics");
    queueTopics = names(root, "queueTopics");
    connect =
        root.has("connect") ? ConnectOptions.parse(root.path("connect"), databases.keySet()) : null;
    if (root.has("kafka") || root.has("topics") || connect != null) {
      require(
          kafka.containsKey("bootstrap.servers"), "\"kafka\" must contain \"bootstrap.servers\"");
    }
    for (var each : object(root.path("groups"), "\"groups\"").properties()) {
      groups.put(each.getKey(), group(each.getValue(), "group " + each.getKey()));
    }

    JsonNode excluded =
        object(
            root.path("exclude"),
            "\"exclude\"",
            "topics",
            "groups",
            "slots",
            "connectors",
            "hiddenGroups");
    excludedSlots = names(excluded, "slots");
    excludedConnectors = names(excluded, "connectors");
    areHiddenGroupsExcluded = excluded.path("hiddenGroups").asBoolean(false);
    excludedTopics = names(excluded, "topics");
    excludedGroups = names(excluded, "groups");

    JsonNode seconds = root.path("timeoutSeconds");
    require(
        seconds.isMissingNode() || (seconds.isInt() && seconds.asInt() > 0),
        "\"timeoutSeconds\" must be a positive whole number");
    timeout = Duration.ofSeconds(seconds.asInt(DEFAULT_TIMEOUT_SECONDS));
  }

  /** {@return the databases, by their names} */
  public Map<String, Database> databases() {
    return Collections.unmodifiableMap(databases);
  }

  /**
   * {@return how to take and load a dump}
   *
   * @param database one of the names in {@link #databases}
   */
  public DumpOptions dumpOptions(String database) {
    return Objects.requireNonNull(dumpOptions.get(database));
  }

  /** {@return the settings of Kafka's clients; empty without Kafka} */
  public Map<String, String> kafka() {
    return Collections.unmodifiableMap(kafka);
  }

  /** {@return the groups that are declared, by name} */
  public Map<String, Group> groups() {
    return Collections.unmodifiableMap(groups);
  }

  /** {@return how to reach Kafka Connect; empty without Debezium} */
  public Optional<ConnectOptions> connect() {
    return Optional.ofNullable(connect);
  }

  /** {@return the application's topics} */
  public Names topics() {
    return topics;
  }

  /** {@return the topics whose finished records are saved, too} */
  public Names wholeTopics() {
    return wholeTopics;
  }

  /** {@return the topics whose finished records aren't saved, even if they seem to be history} */
  public Names queueTopics() {
    return queueTopics;
  }

  /** {@return the connectors that are left out on purpose, with their slots} */
  public Names excludedConnectors() {
    return excludedConnectors;
  }

  /** {@return the topics that are left out on purpose} */
  public Names excludedTopics() {
    return excludedTopics;
  }

  /** {@return the groups that are left out on purpose} */
  public Names excludedGroups() {
    return excludedGroups;
  }

  /** {@return the replication slots that are left out on purpose} */
  public Names excludedSlots() {
    return excludedSlots;
  }

  /** {@return whether groups that Kafka's user may not describe are left out} */
  public boolean areHiddenGroupsExcluded() {
    return areHiddenGroupsExcluded;
  }

  /** {@return how long to look for a cut, and to wait for a restored connector's next event} */
  public Duration timeout() {
    return timeout;
  }

  /** {@return a description of everything that is left out on purpose} */
  public List<String> excluded() {
    List<String> excluded = new ArrayList<>();
    excludedTopics.patterns().forEach(name -> excluded.add("topic " + name));
    excludedGroups.patterns().forEach(name -> excluded.add("group " + name));
    excludedSlots.patterns().forEach(name -> excluded.add("slot " + name));
    excludedConnectors.patterns().forEach(name -> excluded.add("connector " + name));
    if (areHiddenGroupsExcluded) {
      excluded.add("groups that Kafka's user may not describe");
    }
    return excluded;
  }

  private static Group group(JsonNode group, String what) throws BackupException {
    String reset =
        object(group, what, "auto.offset.reset", "topics").path("auto.offset.reset").asString("");
    require(
        reset.matches("earliest|latest"),
        what + " needs \"auto.offset.reset\": \"earliest\" or \"latest\"");
    return new Group(reset.equals("earliest"), names(group, "topics"));
  }

  /** Checks that {@code node} is missing or an object. Without {@code keys}, any key is allowed. */
  static JsonNode object(JsonNode node, String what, String... keys) throws BackupException {
    require(node.isObject() || node.isMissingNode(), what + " must be a JSON object");
    for (String key : node.propertyNames()) {
      require(
          keys.length == 0 || List.of(keys).contains(key),
          "%s has the unknown key \"%s\" (known: %s)"
              .formatted(what, key, String.join(", ", keys)));
    }
    return node;
  }

  static Names names(JsonNode parent, String key) throws BackupException {
    JsonNode list = parent.path(key);
    require(
        list.isMissingNode() || (list.isArray() && list.valueStream().allMatch(JsonNode::isString)),
        "\"%s\" must be a list of names or regular expressions".formatted(key));
    try {
      return new Names(list.valueStream().map(JsonNode::asString).map(Pattern::compile).toList());
    } catch (PatternSyntaxException e) {
      throw BackupException.refused(
          "\"%s\" in \"%s\" is not a regular expression: %s"
              .formatted(e.getPattern(), key, e.getDescription()));
    }
  }

  static void require(boolean isValid, String otherwise) throws BackupException {
    if (!isValid) {
      throw BackupException.refused(otherwise);
    }
  }
}
