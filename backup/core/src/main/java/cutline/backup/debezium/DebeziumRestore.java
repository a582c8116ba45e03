package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import cutline.backup.files.RestoreJob;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.LaterRecords;
import cutline.backup.model.BackupException;
import cutline.backup.model.ConnectOptions;
import cutline.backup.model.Database;
import cutline.backup.model.SavedConnector;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Restores all connectors of a backup. Without any, each step does nothing. */
public final class DebeziumRestore implements LaterRecords {

  private final RestoreJob job;
  private final Kafka kafka;
  private final List<ConnectorRestore> connectors = new ArrayList<>();

  private final Map<SavedConnector, EventIds> events = new LinkedHashMap<>();

  /** For each server, the slots that this restore uses there. */
  private final Map<String, Set<String>> slots = new HashMap<>();

  public DebeziumRestore(RestoreJob job, Kafka kafka) {
    this.job = job;
    this.kafka = kafka;
  }

  /** Works out the connectors' new settings. Call this first. */
  public void plan() throws BackupException, IOException, InterruptedException {
    if (job.manifest().connectors().isEmpty()) {
      return;
    }
    for (SavedConnector saved : job.manifest().connectors()) {
      events.put(saved, new EventIds(job.backup(), saved));
    }
    ConnectOptions options = options();
    requireKnownNames(options);
    Connect connect = new Connect(options);
    connect.requireCluster(kafka);
    List<BackupException> failures = new ArrayList<>();
    for (SavedConnector saved : job.manifest().connectors()) {
      Database database = requireNonNull(job.target().databases().get(saved.database()));
      String version = connect.version(Connector.of(saved));
      try {
        ConnectorPreflight.requireInside(saved, job.target());
        ConnectorPlan plan = ConnectorPlan.of(saved, database, options, version);
        connectors.add(
            new ConnectorRestore(job, connect, plan, database, requireNonNull(events.get(saved))));
      } catch (BackupException e) {
        failures.add(e);
      }
    }
    BackupException.throwAll(failures);
  }

  private ConnectOptions options() throws BackupException {
    return job.target()
        .connect()
        .orElseThrow(() ->
            BackupException.refused(
                "the backup has Debezium connectors, so the configuration needs \"connect\" (see docs/backup/debezium.md)"));
  }

  private void requireKnownNames(ConnectOptions options) throws BackupException {
    List<Connector> saved = job.manifest().connectors().stream().map(Connector::of).toList();
    for (String pattern : options.settings().keySet()) {
      if (saved.stream().noneMatch(each -> each.isNamed(name -> name.matches(pattern)))) {
        throw BackupException.refused(
            "\"%s\" in \"settings\" matches no connector of the backup, which has %s"
                .formatted(
                    pattern,
                    saved.stream().map(Connector::name).collect(Collectors.joining(", "))));
      }
    }
  }

  /**
   * The events of a deleted connector must not stay. It may have skipped earlier ones, which a new
   * replay would then put after them.
   */
  @Override
  public boolean mayStay(ConsumerRecord<byte[], byte[]> record) {
    if (connectors.stream().anyMatch(each -> each.hasPublished(record))) {
      return true;
    }
    if (connectors.stream().anyMatch(each -> each.willReplay(record))) {
      return false;
    }
    return events.values().stream()
        .anyMatch(
            each -> each.contains(record) || each.isHousekeeping(record) || isFromRegistry(record));
  }

  /** Connectors may need the schema registry, which writes to its topic as soon as it starts. */
  private static boolean isFromRegistry(ConsumerRecord<byte[], byte[]> record) {
    return isRegistryTopic(record.topic())
        && record.key() != null
        && new String(record.key(), UTF_8).contains("\"keytype\"");
  }

  private static boolean isRegistryTopic(String topic) {
    return topic.contains("schemas");
  }

  /** Call this if records were appended, because the registry had to be stopped for that. */
  public void requireNoRegistry() throws BackupException {
    boolean isRestored =
        job.manifest().topics().keySet().stream().anyMatch(DebeziumRestore::isRegistryTopic);
    if (isRestored
        && connectors.stream().anyMatch(each -> each.plan().connector().usesSchemaRegistry())) {
      throw BackupException.refused(
          "the restore isn't finished: start the schema registry, which the connectors need, and run this command again");
    }
  }

  @Override
  public LongSummaryStatistics timestamps() {
    LongSummaryStatistics all = new LongSummaryStatistics();
    events.values().forEach(each -> all.combine(each.timestamps()));
    return all;
  }

  /** Call this as soon as the dumps' roles exist: a later run can't tell that they were new. */
  public void setPasswords(Session server) throws BackupException {
    for (ConnectorRestore connector : connectorsOf(server.database())) {
      connector.setPassword(server);
    }
  }

  /**
   * Throws unless the connectors of the session's database can be restored.
   *
   * @param isRestored whether the database has its content, so that an earlier run may have gone on
   */
  public void check(Session server, boolean isRestored)
      throws BackupException, InterruptedException {
    List<ConnectorRestore> own = connectorsOf(server.database());
    List<BackupException> failures = new ArrayList<>();
    for (ConnectorRestore connector : own) {
      try {
        connector.check(server, isRestored);
        reserveSlot(server, connector.plan());
      } catch (BackupException e) {
        failures.add(e);
      }
    }
    BackupException.throwAll(failures);
  }

  private void reserveSlot(Session server, ConnectorPlan plan) throws BackupException {
    Set<String> reserved = slots.computeIfAbsent(server.text(Session.SERVER), _ -> new HashSet<>());
    if (!reserved.add(plan.connector().slot())) {
      throw BackupException.refused(
          "connector %s needs the same slot as another one on its server: give it another slot.name in \"settings\""
              .formatted(plan.saved().name()));
    }
    Slots target = new Slots(server);
    Set<String> missing = new HashSet<>(reserved);
    target.all().forEach(slot -> missing.remove(slot.name()));
    target.requireDecoding(plan.saved().plugin());
    target.requireSpare(missing.size());
    OutboxReplay.requireAcl(server);
  }

  /** Call this if records are going to be appended, which no replayed event may overtake. */
  public void requireNoConnectors() throws BackupException, InterruptedException {
    List<BackupException> failures = new ArrayList<>();
    for (ConnectorRestore each : connectors) {
      Optional<Connector> deployed = each.deployed();
      if (deployed.isPresent()) {
        failures.add(
            BackupException.refused(
                "%s exists, but the topics have to be restored first: delete it %s"
                    .formatted(
                        deployed.get(), new Connect(options()).howToDelete(deployed.get()))));
      }
    }
    BackupException.throwAll(failures);
  }

  /**
   * Call this after all dumps are restored, because a new slot waits for its server's transactions.
   */
  public void replay(Session server, Database writer) throws BackupException, IOException {
    for (ConnectorRestore connector : connectorsOf(writer)) {
      if (connector.deployed().isEmpty()) {
        connector.replay(server, writer);
      }
    }
  }

  /**
   * Starts the connectors, and returns when the replayed events are in Kafka.
   *
   * @return notes on the missing events that the user has accepted, and on what can't be checked
   */
  public List<String> publish(Map<TopicPartition, Long> restoredEnds)
      throws BackupException, InterruptedException {
    if (connectors.isEmpty()) {
      return List.of();
    }
    List<ConnectorRestore> missing =
        connectors.stream().filter(each -> each.deployed().isEmpty()).toList();
    if (options().operator() && !missing.isEmpty()) {
      missing.forEach(each -> each.plan().instructions().forEach(job.progress()));
      throw BackupException.refused(
          "the restore isn't finished: have your operator create the %s above, and run this command again"
              .formatted(missing.size() == 1 ? "connector" : "connectors"));
    }
    job.progress().accept("Waiting for the replayed events to reach Kafka ...");
    List<String> notes = new ArrayList<>();
    try (EventSearch search = new EventSearch(kafka, restoredEnds)) {
      // One at a time: Debezium 3.7.1 can fail if two connectors decode their first events at once.
      for (ConnectorRestore connector : connectors) {
        if (missing.contains(connector)) {
          connector.create();
        }
        connector.awaitEvents(search, options()).ifPresent(notes::add);
      }
    }
    job.progress()
        .accept(
            "Before you start the application, put the connectors' new names and snapshot.mode into everything that deploys them.");
    notes.add(uncheckedOffsets());
    return List.copyOf(notes);
  }

  /** Kafka Connect doesn't show the offsets of a deleted connector. */
  private String uncheckedOffsets() {
    String names =
        job.manifest().connectors().stream()
            .flatMap(saved -> Stream.of(saved.name(), Connector.of(saved).originalName()))
            .distinct()
            .collect(Collectors.joining(", "));
    return "not checked: that Kafka Connect has no offsets left for %s. If it has, a connector with that name would skip new events (see \"If you deleted a connector without its offsets\" in docs/backup/debezium.md)"
        .formatted(names);
  }

  private List<ConnectorRestore> connectorsOf(Database database) {
    return connectors.stream()
        .filter(each -> each.plan().saved().database().equals(database.name()))
        .toList();
  }
}
