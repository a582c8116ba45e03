package cutline.backup.model;

import static cutline.backup.model.ConfigurationParser.require;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/**
 * The databases and topics of one application, and how to reach them. {@code
 * docs/backup/reference.md} describes the JSON.
 *
 * @param entries what the file says about each database, by name
 * @param kafka the settings of Kafka's clients; empty without Kafka
 * @param topics the application's topics
 * @param wholeTopics the topics whose finished records are saved, too
 * @param queueTopics the topics whose finished records aren't saved, even if they seem to be
 *     history
 * @param groups the groups that are declared, by name
 * @param connect how to reach Kafka Connect; empty without Debezium
 * @param exclude what is left out on purpose
 * @param timeoutSeconds see {@link #timeout}; {@code null} chooses 60
 */
public record Configuration(
    @JsonProperty("databases") Map<String, DumpOptions> entries,
    Map<String, String> kafka,
    Names topics,
    Names wholeTopics,
    Names queueTopics,
    Map<String, Group> groups,
    Optional<ConnectOptions> connect,
    Exclude exclude,
    @JsonSetter(nulls = Nulls.SET) Integer timeoutSeconds) {

  /**
   * Topics, groups, slots or connectors.
   *
   * @param patterns their names, or regular expressions for them
   */
  public record Names(List<Pattern> patterns) {
    /** Copies the list. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Names {
      patterns = List.copyOf(patterns);
    }

    Names() {
      this(List.of());
    }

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
   * @param reset where it starts: {@code earliest} or {@code latest}
   * @param topics the topics that it reads
   */
  public record Group(@JsonProperty("auto.offset.reset") String reset, Names topics) {
    /** Requires one of the two policies. */
    public Group {
      require(
          reset.matches("earliest|latest"),
          "needs \"auto.offset.reset\": \"earliest\" or \"latest\"");
    }

    /** {@return whether the group skips a partition's records if it has no offset there} */
    public boolean startsAtEnd() {
      return reset.equals("latest");
    }
  }

  /**
   * The channels that are left out on purpose.
   *
   * @param topics topics that would otherwise have to be saved
   * @param groups groups whose positions don't matter
   * @param slots replication slots that no connector reads
   * @param connectors connectors, with their slots
   * @param hiddenGroups whether to leave out the groups that Kafka's user may not describe
   */
  public record Exclude(
      Names topics, Names groups, Names slots, Names connectors, boolean hiddenGroups) {
    Exclude() {
      this(new Names(), new Names(), new Names(), new Names(), false);
    }
  }

  /** Copies the maps, and checks that the parts fit together. */
  public Configuration {
    entries = Collections.unmodifiableMap(new TreeMap<>(entries));
    kafka = Collections.unmodifiableMap(new TreeMap<>(kafka));
    groups = Collections.unmodifiableMap(new TreeMap<>(groups));
    timeoutSeconds = requireNonNullElse(timeoutSeconds, 60);
    require(timeoutSeconds > 0, "needs a positive whole number in \"timeoutSeconds\"");
    require(!entries.isEmpty(), "must list at least one database in \"databases\"");
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (String name : entries.keySet()) {
      require(
          Database.NAME.matcher(name).matches(),
          "must name the database \"%s\" with only letters, digits, _ and -".formatted(name));
      require(names.add(name), "has two databases named " + name);
    }
    for (String name : connect.map(each -> each.databases().values()).orElse(List.of())) {
      require(
          entries.containsKey(name),
          "names the unlisted database %s in \"connect\"".formatted(name));
    }
    for (String key : kafka.keySet()) {
      require(
          isKafkasKey(key) || namesPlugIn(kafka),
          "has the unknown key \"%s\" in \"kafka\": use the properties of Kafka's Java clients, such as \"security.protocol\""
              .formatted(key));
    }
    boolean namesKafka =
        Stream.of(
                topics,
                wholeTopics,
                queueTopics,
                exclude.topics,
                exclude.groups,
                exclude.connectors)
            .anyMatch(each -> !each.patterns.isEmpty());
    if (namesKafka
        || !kafka.isEmpty()
        || !groups.isEmpty()
        || exclude.hiddenGroups
        || connect.isPresent()) {
      require(
          kafka.containsKey("bootstrap.servers"),
          "needs \"bootstrap.servers\" in \"kafka\". Without Kafka, remove all keys for topics, groups and connectors");
    }
  }

  /** Kafka ignores an unknown key, so a misspelled security.protocol would turn TLS off. */
  private static boolean isKafkasKey(String key) {
    return key.startsWith("config.providers")
        || AdminClientConfig.configNames().contains(key)
        || ConsumerConfig.configNames().contains(key)
        || ProducerConfig.configNames().contains(key);
  }

  /** A plug-in, such as a handler for logins, may have keys of its own, which we can't know. */
  private static boolean namesPlugIn(Map<String, String> kafka) {
    return kafka.entrySet().stream()
        .filter(each -> each.getKey().matches("(sasl|ssl)\\..*\\.class|security\\.providers"))
        .anyMatch(each -> !each.getValue().startsWith("org.apache.kafka."));
  }

  /**
   * Reads a configuration file.
   *
   * @param file a JSON file in UTF-8 or UTF-16
   * @return its content
   * @throws BackupException if the file is missing or invalid
   */
  public static Configuration read(Path file) throws BackupException {
    try {
      return ConfigurationParser.parse(Files.readAllBytes(file));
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
    return ConfigurationParser.parse(json.getBytes(UTF_8));
  }

  /** {@return the databases, by their names} */
  public Map<String, Database> databases() {
    Map<String, Database> databases = new TreeMap<>();
    entries.forEach((name, entry) -> databases.put(name, entry.url().named(name)));
    return databases;
  }

  /**
   * {@return how to take and load a dump}
   *
   * @param database one of the names in {@link #databases}
   */
  public DumpOptions dumpOptions(String database) {
    return requireNonNull(entries.get(database));
  }

  /**
   * {@return how long to look for a cut, and to wait for a locked table or a restored connector's
   * next event}
   */
  public Duration timeout() {
    return Duration.ofSeconds(timeoutSeconds);
  }

  /** {@return a description of everything in {@link #exclude}} */
  public List<String> excluded() {
    List<String> excluded = new ArrayList<>();
    exclude.topics.patterns.forEach(name -> excluded.add("topic " + name));
    exclude.groups.patterns.forEach(name -> excluded.add("group " + name));
    exclude.slots.patterns.forEach(name -> excluded.add("slot " + name));
    exclude.connectors.patterns.forEach(name -> excluded.add("connector " + name));
    if (exclude.hiddenGroups) {
      excluded.add("groups that Kafka's user may not describe");
    }
    return excluded;
  }

  /** Leaves out Kafka's settings, which may include a password. */
  @Override
  public String toString() {
    return "the configuration of " + String.join(", ", entries.keySet());
  }
}
