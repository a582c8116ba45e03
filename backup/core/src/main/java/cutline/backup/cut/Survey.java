package cutline.backup.cut;

import cutline.backup.concurrent.Parallel;
import cutline.backup.debezium.DebeziumSurvey;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.KafkaSurvey;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.BackupMethod;
import cutline.backup.postgres.DatabaseSurvey;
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
 * @param failures the refusals, and the errors of servers that couldn't be surveyed
 */
public record Survey(
    List<DatabaseSurvey> databases,
    KafkaSurvey kafka,
    DebeziumSurvey debezium,
    List<BackupException> failures) {

  private interface Part {
    List<String> survey() throws BackupException, InterruptedException;
  }

  public static Survey of(Configuration configuration, Kafka kafka, BackupMethod method)
      throws BackupException, IOException, InterruptedException {
    SortedMap<String, DatabaseSurvey> databases = new ConcurrentSkipListMap<>();
    KafkaSurvey topics = new KafkaSurvey(configuration, kafka);
    List<Part> parts = new ArrayList<>(List.of(topics::run));
    configuration
        .databases()
        .forEach((name, database) ->
            parts.add(() -> {
              // The lock watch recognizes this backup's connections by their name.
              DatabaseSurvey survey =
                  DatabaseSurvey.of(
                      database.as("cutline backup " + UUID.randomUUID()), configuration, method);
              databases.put(name, survey);
              return survey.refusals();
            }));
    List<BackupException> failures = Collections.synchronizedList(new ArrayList<>());
    Parallel.each(
        parts,
        part -> {
          try {
            part.survey().forEach(reason -> failures.add(BackupException.refused(reason)));
          } catch (BackupException e) {
            failures.add(e);
          }
        });
    Map<String, Database> seen = new HashMap<>();
    for (DatabaseSurvey each : databases.values()) {
      Database same = seen.put(each.server() + each.database().dbname(), each.database());
      if (same != null) {
        failures.add(each.database().refused("is the same as %s: correct its url".formatted(same)));
      }
    }
    DebeziumSurvey debezium = new DebeziumSurvey(configuration, kafka);
    boolean areServersUp =
        databases.size() == configuration.databases().size()
            && failures.stream().noneMatch(failure -> failure.kind() == Kind.SERVER);
    if (areServersUp) {
      failures.addAll(debezium.run());
    }
    failures.sort(Comparator.comparing(BackupException::toString));
    return new Survey(List.copyOf(databases.values()), topics, debezium, failures);
  }

  public Survey orThrow() throws BackupException {
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return this;
  }
}
