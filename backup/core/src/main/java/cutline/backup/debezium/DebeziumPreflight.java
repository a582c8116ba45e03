package cutline.backup.debezium;

import static java.util.Objects.requireNonNull;

import cutline.backup.concurrent.Parallel;
import cutline.backup.kafka.Kafka;
import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.ConnectOptions;
import cutline.backup.model.Database;
import cutline.backup.model.SavedConnector;
import cutline.backup.postgres.Budget;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Pairs the databases' logical replication slots with Kafka Connect's connectors. Each slot is a
 * channel, so it must be either saved or excluded.
 */
public final class DebeziumPreflight {

  private final Configuration configuration;
  private final Kafka kafka;

  /** For each database, the names of its slots. */
  private final Map<Database, Set<String>> slots =
      new ConcurrentSkipListMap<>(Comparator.comparing(Database::name));

  private final Set<SlotName> explained = new HashSet<>();
  private final Map<SlotName, Connector> readers = new HashMap<>();
  private final Map<String, Integer> copiesPerServer = new HashMap<>();
  private final List<Connector> deployed = new ArrayList<>();
  private final List<SavedConnector> connectors = new ArrayList<>();
  private final List<String> uncovered = new ArrayList<>();
  private final List<BackupException> failures = new ArrayList<>();

  private record SlotName(Database database, String name) {}

  public DebeziumPreflight(Configuration configuration, Kafka kafka) {
    this.configuration = configuration;
    this.kafka = kafka;
  }

  /** Returns the reasons why a backup would fail. */
  public List<BackupException> run() throws IOException, InterruptedException {
    try {
      Parallel.each(configuration.databases().values(), Budget.MAX_DATABASES, this::readSlots);
      Optional<ConnectOptions> options = configuration.connect();
      if (options.isPresent()) {
        checkConnectors(options.get());
      }
      slots.forEach((database, names) -> names.forEach(name -> requireExplained(database, name)));
    } catch (BackupException e) {
      failures.add(e);
    }
    return failures;
  }

  /** Returns the connectors that can be saved. Their events aren't counted yet. */
  public List<SavedConnector> connectors() {
    return connectors;
  }

  /** Names the connectors that are neither saved nor excluded, such as sinks. */
  public List<String> uncovered() {
    return uncovered;
  }

  /** Returns what users should know about the connectors, although it doesn't prevent a backup. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (SavedConnector saved : connectors) {
      for (String setting : Connector.of(saved).lossySettings()) {
        warnings.add(
            "not checked: that %s of connector %s keeps each event and its header \"id\", which a restore looks for"
                .formatted(setting, saved.name()));
      }
    }
    uncovered.forEach(connector -> warnings.add("not covered: " + connector));
    return warnings;
  }

  private void readSlots(Database database) throws BackupException {
    try (Session session = Session.open(database)) {
      Set<String> names = new TreeSet<>();
      for (Slots.Slot slot : new Slots(session).all()) {
        if (slot.dbname().equals(database.dbname())) {
          names.add(slot.name());
        }
      }
      slots.put(database, names);
    }
  }

  private void checkConnectors(ConnectOptions options)
      throws BackupException, InterruptedException {
    Connect connect = new Connect(options);
    connect.requireCluster(kafka);
    deployed.addAll(connect.connectors());
    for (Connector connector : deployed) {
      List<Database> candidates =
          connector.isDebezium() ? candidates(connector, options) : List.of();
      if (!candidates.isEmpty()) {
        try {
          checkConnector(connector, candidates, connect);
        } catch (BackupException e) {
          failures.add(e);
        }
      } else if (!isExcluded(connector)) {
        uncovered.add(connector.toString());
      }
    }
  }

  /**
   * Returns the databases that a connector may be reading. Kafka Connect often knows a server by
   * another address than Cutline does, so a different address rules nothing out.
   */
  private List<Database> candidates(Connector connector, ConnectOptions options) {
    for (var declared : options.databases().entrySet()) {
      if (connector.isNamed(declared.getKey()::equals)) {
        return List.of(requireNonNull(configuration.databases().get(declared.getValue())));
      }
    }
    Predicate<Database> hasSlot =
        database -> requireNonNull(slots.get(database)).contains(connector.slot());
    Predicate<Database> hasName = database -> database.dbname().equals(connector.dbname());
    List<Database> named =
        slots.keySet().stream()
            .filter(Secrets.hasReference(connector.dbname()) ? hasSlot : hasName)
            .toList();
    return prefer(
        prefer(named, database -> database.hosts().contains(connector.address())), hasSlot);
  }

  private static List<Database> prefer(List<Database> databases, Predicate<Database> isBetter) {
    List<Database> better = databases.stream().filter(isBetter).toList();
    return better.isEmpty() ? databases : better;
  }

  private void checkConnector(Connector connector, List<Database> candidates, Connect connect)
      throws BackupException, InterruptedException {
    SlotName slot = new SlotName(candidates.getFirst(), connector.slot());
    List<Connector> twins =
        deployed.stream()
            .filter(other -> new Rivals(connector, other).areOriginalAndCopy())
            .toList();
    if (twins.size() > 1) { // Skip the other checks, because they would advise "exclude".
      candidates.forEach(database -> explained.add(new SlotName(database, connector.slot())));
      if (connector.equals(twins.getFirst())) {
        throw new Rivals(connector, twins.get(1)).refusal(connect);
      }
      return;
    }
    if (isExcluded(connector)) {
      if (candidates.size() == 1) {
        explained.add(slot);
      }
      return;
    }
    candidates.forEach(database -> explained.add(new SlotName(database, connector.slot())));
    if (candidates.size() > 1) {
      throw ambiguous(connector, candidates);
    }
    Connector rival = readers.put(slot, connector);
    if (rival != null) {
      throw new Rivals(rival, connector).refusal(connect);
    }
    try (Session session = Session.open(slot.database())) {
      SavedConnector saved =
          new ConnectorPreflight(connector, session).run(connect.version(connector));
      ConnectorPreflight.requireInside(saved, configuration);
      connectors.add(saved);
      if (connect.isInSnapshot(
          connector)) { // The rows that it has yet to publish aren't in its slot.
        throw BackupException.refused(
            connector
                + " hasn't finished its initial snapshot: let it finish"
                + ConnectorPreflight.OR_LEAVE_OUT);
      }
      Set<String> topics = new TreeSet<>(connect.topics(connector).orElse(Set.of()));
      topics.removeAll(connector.housekeepingTopics(saved.heartbeatTables()));
      topics.forEach(topic -> requireListed(topic, connector));
      new Slots(session)
          .requireSpare(copiesPerServer.merge(session.text(Session.SERVER), 1, Integer::sum));
    }
  }

  /** An original name stands for the restored connector only while no other connector has it. */
  private boolean isExcluded(Connector connector) {
    Predicate<String> excluded = configuration.exclude().connectors()::contains;
    return deployed.stream().anyMatch(other -> other.name().equals(connector.originalName()))
        ? excluded.test(connector.name())
        : connector.isNamed(excluded);
  }

  private static BackupException ambiguous(Connector connector, List<Database> candidates) {
    String names = candidates.stream().map(Database::name).collect(Collectors.joining(" or "));
    return BackupException.refused(
        "%s could be reading database %s: say which in \"connect\": {\"databases\": {\"%s\": \"...\"}}%s"
            .formatted(
                connector, names, connector.originalName(), ConnectorPreflight.OR_LEAVE_OUT));
  }

  private void requireListed(String topic, Connector connector) {
    if (!configuration.topics().contains(topic)
        && !configuration.exclude().topics().contains(topic)) {
      failures.add(
          BackupException.refused(
              "%s publishes to topic %s: add it to \"topics\", or to \"exclude\": {\"topics\": [...]} to leave it out"
                  .formatted(connector, topic)));
    }
  }

  /** Slots often share a name, so {@code "exclude"} excuses only those that no connector reads. */
  private void requireExplained(Database database, String slot) {
    if (!explained.contains(new SlotName(database, slot))
        && !configuration.exclude().slots().contains(slot)) {
      failures.add(
          database.refused(
              """
              has the logical replication slot %s, whose unread changes would be lost: \
              name the Kafka Connect that reads it in "connect": {"url": ...}, \
              or list the slot in "exclude": {"slots": [...]}\
              """
                  .formatted(slot)));
    }
  }
}
