package cutline.backup.cut;

import static java.util.stream.Collectors.groupingBy;

import cutline.backup.concurrent.Parallel;
import cutline.backup.debezium.DebeziumPreflight;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.KafkaPreflight;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.postgres.Budget;
import cutline.backup.postgres.DatabasePreflight;
import cutline.backup.postgres.ServerPreflight;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * What a backup would cover, and why it can't be taken. {@code check} and {@code take} share this.
 *
 * @param failures the refusals, and the errors of servers that couldn't be checked
 */
public record Preflight(
    List<DatabasePreflight> databases,
    List<ServerPreflight> servers,
    KafkaPreflight kafka,
    DebeziumPreflight debezium,
    List<BackupException> failures) {

  private interface Part {
    List<String> preflight() throws BackupException, InterruptedException;
  }

  public static Preflight of(Configuration configuration, Kafka kafka, BackupMethod method)
      throws BackupException, IOException, InterruptedException {
    SortedMap<String, DatabasePreflight> databases = new ConcurrentSkipListMap<>();
    KafkaPreflight topics = new KafkaPreflight(configuration, kafka);
    List<Part> parts = new ArrayList<>(List.of(topics::run));
    configuration
        .databases()
        .forEach((name, database) ->
            parts.add(() -> {
              // The lock watch recognizes this backup's connections by their name.
              DatabasePreflight preflight =
                  DatabasePreflight.of(
                      database.as("cutline backup " + UUID.randomUUID()), configuration, method);
              databases.put(name, preflight);
              return preflight.refusals();
            }));
    List<BackupException> failures = Collections.synchronizedList(new ArrayList<>());
    Parallel.each(
        parts,
        Budget.MAX_DATABASES,
        part -> {
          try {
            part.preflight().forEach(reason -> failures.add(BackupException.refused(reason)));
          } catch (BackupException e) {
            failures.add(e);
          }
        });
    Map<String, Database> seen = new HashMap<>();
    for (DatabasePreflight each : databases.values()) {
      Database same = seen.put(each.server() + each.database().dbname(), each.database());
      if (same != null) {
        failures.add(each.database().refused("is the same as %s: correct its url".formatted(same)));
      }
    }
    List<ServerPreflight> servers = new ArrayList<>();
    for (List<DatabasePreflight> each :
        databases.values().stream().collect(groupingBy(DatabasePreflight::server)).values()) {
      try {
        servers.add(ServerPreflight.of(each, method));
      } catch (BackupException e) {
        failures.add(e);
      }
    }
    DebeziumPreflight debezium = new DebeziumPreflight(configuration, kafka);
    boolean areServersUp =
        databases.size() == configuration.databases().size()
            && failures.stream().noneMatch(failure -> failure.kind() == Kind.SERVER);
    if (areServersUp) {
      failures.addAll(debezium.run());
    }
    failures.sort(Comparator.comparing(BackupException::toString));
    return new Preflight(List.copyOf(databases.values()), servers, topics, debezium, failures);
  }

  public Preflight orThrow() throws BackupException {
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return this;
  }
}
