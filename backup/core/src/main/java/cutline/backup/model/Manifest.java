package cutline.backup.model;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import cutline.backup.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a backup covers. This is the content of {@code manifest.json}.
 *
 * @param schema {@link #SCHEMA} or, in an old backup, {@link #PREVIOUS_SCHEMA}
 * @param id the time of the cut in UTC, as in {@code 20270131T020000.123Z}
 * @param status {@code COMPLETE} or {@code INCOMPLETE}; see {@link #isComplete}
 * @param durationMicros how long the backup took
 * @param databases by their names in the configuration
 * @param topics by name; empty without Kafka
 * @param connectors Debezium's connectors, ordered by name
 * @param inFlight the number of saved records
 * @param excluded what the backup leaves out
 * @param files the SHA-256 of each other file in the backup
 */
public record Manifest(
    String schema,
    String id,
    String status,
    long durationMicros,
    Map<String, Database> databases,
    Map<String, Topic> topics,
    List<SavedConnector> connectors,
    long inFlight,
    List<String> excluded,
    Map<String, String> files) {

  /** The name and version of the format. */
  public static final String SCHEMA = "cutline.backup/3";

  /** The format whose dumps have {@code money} as the old server's locale wrote it. */
  public static final String PREVIOUS_SCHEMA = "cutline.backup/2";

  /** The name of the manifest's own file. */
  public static final String FILE = "manifest.json";

  /** The name of the file with the records from Kafka. */
  public static final String RECORDS_FILE = "records.ndjson.gz";

  private static final DateTimeFormatter ID =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSSX", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Rejects missing parts, and files that don't belong to them. */
  public Manifest {
    var _ = ID.parse(id, Instant::from);
    databases = sorted(databases);
    topics = sorted(topics);
    connectors = List.copyOf(Objects.requireNonNullElse(connectors, List.of()));
    excluded = List.copyOf(excluded);
    files = sorted(files);
    Set<String> expected = new HashSet<>(topics.isEmpty() ? Set.of() : Set.of(RECORDS_FILE));
    for (SavedConnector connector : connectors) {
      require(databases.containsKey(connector.database()) && !topics.isEmpty());
      expected.add(connector.file());
    }
    databases.forEach((name, database) -> {
      require(cutline.backup.model.Database.NAME.matcher(name).matches());

      if (database.dump() != null) {
        expected.add(dumpFile(name));
      }
    });
    require(SCHEMA.equals(schema) || PREVIOUS_SCHEMA.equals(schema));
    require(!databases.isEmpty() && files.keySet().equals(expected));
  }

  /**
   * A saved database.
   *
   * @param origin its address, its server's system identifier and its oid, separated by blanks
   * @param version PostgreSQL's major version
   * @param dump {@code null} with {@link BackupMethod#LSN}
   * @param recovery {@code null} with {@link BackupMethod#DUMP}
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Database(
      String origin, int version, @Nullable Dump dump, @Nullable WalPosition recovery) {
    /** Requires either a dump or a WAL position. */
    public Database {
      require(origin != null && (dump == null) != (recovery == null));
    }

    /** Returns the hosts. Servers made from one image share their system identifier. */
    private String server() {
      return origin.split("/", 2)[0];
    }
  }

  /**
   * What a restore needs besides the directory {@code NAME.dump}.
   *
   * @param roles for each role that the dump may mention, the SQL statements that create it
   * @param unsavedLogins the other roles that could log in to the database
   * @param firstSuperuser the role that created the server; restored only if it owns something
   * @param encoding as in {@code UTF8}
   * @param locale the options of {@code CREATE DATABASE} that choose the database's locale
   * @param moneyDecimals the decimals of its currency; {@code null} if no table stores {@code
   *     money}, and in the {@link #PREVIOUS_SCHEMA}
   * @param comment the database's comment; {@code null} if it has none
   * @param excluded what the dump leaves out
   */
  public record Dump(
      Map<String, List<String>> roles,
      List<String> unsavedLogins,
      String firstSuperuser,
      String encoding,
      String locale,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer moneyDecimals,
      @Nullable String comment,
      Exclusions excluded) {
    /** Rejects missing parts. */
    public Dump {
      roles = sorted(roles);
      unsavedLogins = List.copyOf(unsavedLogins);
      require(firstSuperuser != null && encoding != null && locale != null && excluded != null);
      require(roles.values().stream().noneMatch(List::isEmpty));
    }
  }

  /**
   * The position to which a server must be recovered.
   *
   * @param system the server's system identifier
   * @param timeline the timeline of {@code lsn}
   * @param lsn the start of the first WAL record after the cut
   */
  public record WalPosition(String system, int timeline, String lsn) {
    /** Checks the values, because people paste them into commands. */
    public WalPosition {
      require(system.matches("-?\\d+") && lsn.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}"));
    }

    /** {@return the lines for {@code postgresql.conf}} */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public String postgresql() {
      return """
      recovery_target_lsn = '%s'
      recovery_target_inclusive = off
      recovery_target_timeline = '%s'
      recovery_target_action = 'promote'
      """
          .formatted(lsn, timeline);
    }

    /** {@return the options for {@code pgbackrest restore}} */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public String pgbackrest() {
      return "--type=lsn --target=%s --target-exclusive --target-timeline=%s --target-action=promote"
          .formatted(lsn, timeline);
    }
  }

  /**
   * A saved topic.
   *
   * @param id Kafka's id of the topic
   * @param replicas its replication factor
   * @param whole whether finished records were saved, too, because they are state or history
   * @param records the number of saved records
   * @param settings its own settings, and the broker's limits on its records
   * @param partitions in order, starting with partition 0
   */
  public record Topic(
      String id,
      int replicas,
      boolean whole,
      long records,
      Map<String, String> settings,
      List<Partition> partitions) {
    /** Copies the collections. */
    public Topic {
      settings = sorted(settings);
      partitions = List.copyOf(partitions);
      require(id != null && !partitions.isEmpty());
    }

    /** {@return the consumer groups that read it} */
    public Set<String> groups() {
      return partitions.getFirst().groups().keySet();
    }

    /** {@return the groups that are {@link Partition#unsettled} in any partition} */
    public List<String> unsettledGroups() {
      return partitions.stream().flatMap(each -> each.unsettled().stream()).distinct().toList();
    }

    /**
     * {@return a line for each group that has {@link Partition#lost} records}
     *
     * @param name this topic's name
     */
    public List<String> losses(String name) {
      Map<String, List<String>> ranges = new TreeMap<>();
      for (int i = 0; i < partitions.size(); i++) {
        Partition partition = partitions.get(i);
        for (var group : partition.lost().entrySet()) {
          ranges
              .computeIfAbsent(group.getKey(), _ -> new ArrayList<>())
              .add(
                  "%d to %d in partition %d".formatted(group.getValue(), partition.start() - 1, i));
        }
      }
      return ranges.entrySet().stream()
          .map(group ->
              "records of topic %s expired before group %s read them (offsets %s)"
                  .formatted(name, group.getKey(), Words.some(group.getValue())))
          .toList();
    }

    /**
     * {@return this topic with another number of records}
     *
     * @param count the number of saved records
     */
    public Topic withRecords(long count) {
      return new Topic(id, replicas, whole, count, settings, partitions);
    }

    /**
     * {@return how much is saved and how much isn't, for people} Offsets have gaps, so the latter
     * is an estimate.
     */
    public String extent() {
      long finished = partitions.stream().mapToLong(each -> each.from() - each.start()).sum();
      String saved =
          whole || groups().isEmpty()
              ? "the whole topic, " + Words.count(records, "record")
              : Words.count(records, "unfinished record");
      return finished == 0
          ? saved
          : "%s (about %s %s)"
              .formatted(
                  saved,
                  Words.count(finished, "finished one"),
                  whole ? "expired during the copy" : "left out");
    }
  }

  /**
   * A partition at the cut.
   *
   * @param start the oldest offset that Kafka had at the cut or, if a group has lost records, when
   *     the partition was copied
   * @param from the first saved offset
   * @param end the offset of the first record after the cut
   * @param groups for each group, the offset of the next record that it has to read
   * @param unsettled the groups that had neither a valid offset nor a declared {@code
   *     auto.offset.reset}. They are saved at {@code start}, and a restore asks where they continue
   * @param lost for each group whose offset retention had passed, that offset. The group has lost
   *     the records from there up to {@code start}
   * @param metadata for each group that had committed a text with its offset, that text
   */
  public record Partition(
      long start,
      long from,
      long end,
      Map<String, Long> groups,
      List<String> unsettled,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> lost,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> metadata) {

    /** Copies the collections. */
    public Partition {
      groups = sorted(groups);
      unsettled = List.copyOf(Objects.requireNonNullElse(unsettled, List.of()));
      lost = sorted(Objects.requireNonNullElse(lost, Map.of()));
      metadata = sorted(Objects.requireNonNullElse(metadata, Map.of()));
    }
  }

  /**
   * {@return the manifest of a complete backup}
   *
   * @param at the time of the cut
   * @param duration how long the backup took
   * @param databases by their names in the configuration
   * @param topics by name
   * @param connectors ordered by name
   * @param excluded what is left out on purpose
   * @param files the SHA-256 of each other file
   */
  public static Manifest of(
      Instant at,
      Duration duration,
      Map<String, Database> databases,
      Map<String, Topic> topics,
      List<SavedConnector> connectors,
      List<String> excluded,
      Map<String, String> files) {
    return new Manifest(
        SCHEMA,
        ID.format(at),
        "COMPLETE",
        duration.toNanos() / 1_000,
        databases,
        topics,
        connectors,
        topics.values().stream().mapToLong(Topic::records).sum(),
        excluded,
        files);
  }

  /** {@return this manifest for a backup that isn't {@link #isComplete complete}} */
  public Manifest asIncomplete() {
    return new Manifest(
        schema,
        id,
        "INCOMPLETE",
        durationMicros,
        databases,
        topics,
        connectors,
        inFlight,
        excluded,
        files);
  }

  /**
   * {@return whether the backup has succeeded} An incomplete one lacks topics or an extension's
   * data that nobody has excluded. {@link #excluded} names them, and the rest can be restored.
   */
  @JsonIgnore
  public boolean isComplete() {
    return "COMPLETE".equals(status);
  }

  /** {@return the time of the cut, by the clock of the machine that took the backup} */
  public Instant time() {
    return ID.parse(id, Instant::from);
  }

  /** {@return how the databases were saved} */
  public BackupMethod method() {
    return databases.values().iterator().next().dump() == null
        ? BackupMethod.LSN
        : BackupMethod.DUMP;
  }

  /** {@return the consumer groups whose positions were saved} */
  public SortedSet<String> groups() {
    return topics.values().stream()
        .flatMap(topic -> topic.groups().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** {@return the groups for which a restore needs an {@code auto.offset.reset}} */
  public List<String> unsettledGroups() {
    return topics.values().stream()
        .flatMap(topic -> topic.unsettledGroups().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** {@return a line for each group and topic in which the group has lost records} */
  public List<String> losses() {
    return topics.entrySet().stream()
        .flatMap(topic -> topic.getValue().losses(topic.getKey()).stream())
        .toList();
  }

  /** {@return a few lines that tell people what the backup covers} */
  public List<String> coverage() {
    List<String> lines = new ArrayList<>();
    if (!isComplete()) {
      lines.add("incomplete (it lacks data that you haven't excluded: see \"left out\")");
    }
    lines.add(
        "databases  %s (%s)"
            .formatted(
                names(databases.keySet()),
                method() == BackupMethod.DUMP
                    ? "dumps"
                    : "WAL positions; the data is in your own archive"));
    if (topics.isEmpty()) {
      lines.add("topics     none");
    } else {
      topics.forEach(
          (name, topic) -> lines.add("topic      %s: %s".formatted(name, topic.extent())));
      lines.add("groups     " + names(groups()));
    }
    losses().forEach(loss -> lines.add("lost       " + loss));
    if (!unsettledGroups().isEmpty()) {
      lines.add(
          "no offset  %s (the restore's configuration says where to start)"
              .formatted(names(unsettledGroups())));
    }
    connectors.forEach(
        each -> lines.add("connector  %s: %s".formatted(each.name(), each.extent())));
    if (!excluded.isEmpty()) {
      lines.add("left out   " + names(excluded));
    }
    Map<String, List<String>> servers = new TreeMap<>();
    databases.forEach(
        (name, each) -> servers.computeIfAbsent(each.server(), _ -> new ArrayList<>()).add(name));
    for (List<String> onServer : servers.values()) {
      List<String> logins = unsavedLogins(onServer);
      if (!logins.isEmpty()) {
        lines.add(
            "not saved  these logins on the server of %s: %s"
                .formatted(Words.some(onServer), Words.some(logins)));
      }
    }
    return lines;
  }

  private List<String> unsavedLogins(List<String> onServer) {
    List<Dump> dumps =
        onServer.stream().map(databases::get).map(Database::dump).filter(Objects::nonNull).toList();
    Set<String> logins = new TreeSet<>();
    dumps.forEach(dump -> logins.addAll(dump.unsavedLogins()));
    dumps.forEach(dump -> logins.removeAll(dump.roles().keySet()));
    return List.copyOf(logins);
  }

  /** {@return the manifest as a single line of JSON} */
  public String json() {
    return JsonMapper.shared().writeValueAsString(this);
  }

  /**
   * {@return the name of the directory with a database's dump}
   *
   * @param database its name in the configuration
   */
  public static String dumpFile(String database) {
    return database + ".dump";
  }

  private static String names(Collection<String> names) {
    return names.isEmpty() ? "none" : String.join(", ", names);
  }

  private static <T> Map<String, T> sorted(Map<String, T> map) {
    return Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(map)));
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("not a valid " + SCHEMA + " manifest");
    }
  }
}
