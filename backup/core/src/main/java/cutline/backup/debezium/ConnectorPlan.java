package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import cutline.backup.model.ConnectOptions;
import cutline.backup.model.Database;
import cutline.backup.model.SavedConnector;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/**
 * The connector that a restore needs in place of a saved one. Two things would make it skip the
 * replayed events: the offsets that Kafka Connect keeps for its old name, and an initial snapshot.
 */
record ConnectorPlan(SavedConnector saved, Connector connector) {

  private static final Pattern BEFORE_2_6 = Pattern.compile("([01]|2\\.[0-5])\\..*");

  /** The backup or the restore decides these. */
  private static final Set<String> FIXED = Set.of("name", "snapshot.mode", "plugin.name");

  /** {@code version} is that of the Debezium which is going to run the connector. */
  static ConnectorPlan of(
      SavedConnector saved, Database database, ConnectOptions options, String version)
      throws BackupException {
    Connector old = Connector.of(saved);
    String name = old.unusedName();
    String host = database.hosts().getFirst();
    Map<String, String> settings = new TreeMap<>(saved.settings());
    settings.put("name", name);
    settings.put("snapshot.mode", BEFORE_2_6.matcher(version).matches() ? "never" : "no_data");
    settings.put("database.hostname", host.substring(0, host.lastIndexOf(':')));
    settings.put("database.port", host.substring(host.lastIndexOf(':') + 1));
    settings.put("database.dbname", database.dbname());
    settings.putAll(overrides(old, options));

    ConnectorPlan plan = new ConnectorPlan(saved, new Connector(name, settings));
    if (!SavedConnector.SLOT.matcher(plan.connector.slot()).matches()) {
      throw BackupException.refused(old + " needs a slot.name of lowercase letters, digits and _");
    }
    if (!options.operator()) {
      plan.requireWithheldSettings();
    }
    return plan;
  }

  private static Map<String, String> overrides(Connector old, ConnectOptions options)
      throws BackupException {
    Map<String, String> overrides = new TreeMap<>();
    for (var each : options.settings().entrySet()) {
      if (old.isNamed(name -> name.matches(each.getKey()))) {
        overrides.putAll(each.getValue());
      }
    }
    for (String key : overrides.keySet()) {
      if (FIXED.contains(key)) {
        throw BackupException.refused(
            "%s could skip events with another %s: remove that from \"settings\""
                .formatted(old, key));
      }
    }
    return Secrets.resolve(overrides);
  }

  private void requireWithheldSettings() throws BackupException {
    String missing =
        saved.withheld().stream()
            .filter(key -> !connector.settings().containsKey(key))
            .map("\"%s\": \"...\""::formatted)
            .collect(Collectors.joining(", "));
    if (!missing.isEmpty()) {
      throw BackupException.refused(
          "connector %s has settings that backups leave out: add \"settings\": {\"%s\": {%s}} to \"connect\""
              .formatted(saved.name(), connector.originalName(), missing));
    }
  }

  /** Returns whether a connector in Kafka Connect takes the place of this one. */
  boolean isReplacedBy(Connector other) {
    return other.originalName().equals(connector.originalName())
        || (other.slot().equals(connector.slot()) && other.address().equals(connector.address()));
  }

  /** Returns why another connector in this one's place skips events, if its settings show that. */
  Optional<String> reasonToSkip(Connector other) {
    if (!Set.of("no_data", "never").contains(other.snapshotMode())) {
      return Optional.of("its snapshot.mode is " + other.snapshotMode());
    }
    if (other.name().equals(saved.name()) || other.name().equals(connector.originalName())) {
      return Optional.of("it has its old name, for which Kafka Connect may have old offsets");
    }
    if (!other.slot().equals(connector.slot())) {
      return Optional.of("its slot.name is not " + connector.slot());
    }
    return Optional.empty();
  }

  /** Returns the lines that tell a user what to give their operator. */
  List<String> instructions() {
    Map<String, String> shown = new TreeMap<>(connector.settings());
    shown.entrySet().removeIf(each -> Secrets.isSecret(each.getKey(), each.getValue()));
    Set<String> hidden = new TreeSet<>(saved.withheld());
    hidden.addAll(connector.settings().keySet());
    hidden.removeAll(shown.keySet());
    return List.of(
        "Have your operator create %s, with snapshot.mode=%s. These are its settings%s:"
            .formatted(
                connector,
                connector.snapshotMode(),
                hidden.isEmpty() ? "" : ", apart from " + String.join(", ", hidden)),
        JsonMapper.shared().writeValueAsString(shown));
  }
}
