package cutline.backup;

import cutline.backup.cut.Cut;
import cutline.backup.cut.Preflight;
import cutline.backup.files.Spool;
import cutline.backup.kafka.Kafka;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.SavedConnector;
import cutline.backup.postgres.DatabasePreflight;
import cutline.backup.postgres.ExtensionData;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;

/**
 * Whether an application can be backed up.
 *
 * @param findings the databases, topics, groups and connectors, and the result of a trial cut; one
 *     line each
 * @param failures why a backup would fail; empty if it would work
 */
public record Check(List<String> findings, List<BackupException> failures) {

  /** What the application must do to survive a crash, and thus a restore. No check can see this. */
  public static final List<String> CONDITIONS =
      List.of(
          "sends through an outbox, after its commit, with acks=all",
          "commits offsets to Kafka, and only after its work",
          "keeps the names of its consumer groups when it restarts",
          "recognizes duplicates by an id in the message, not by offset",
          "repeats or undoes direct calls that a crash has interrupted",
          "keeps its state only in these databases and topics");

  /**
   * Checks the servers and tries a cut, for which it reads the compacted topics and the outboxes'
   * events. Changes nothing, but quiesces writes if that is possible and needed.
   *
   * @param configuration the application
   * @param method how the backup would save the databases
   * @return the result, even if no server can be reached
   * @throws InterruptedException if this thread is interrupted
   */
  public static Check of(Configuration configuration, BackupMethod method)
      throws InterruptedException {
    List<String> findings = new ArrayList<>();
    try (Kafka kafka = new Kafka(configuration)) {
      Preflight preflight = Preflight.of(configuration, kafka, method);
      preflight.databases().forEach(database -> findings.add(database.finding()));
      findings.addAll(preflight.kafka().warnings());
      List<BackupException> failures = new ArrayList<>(preflight.failures());
      failures.addAll(preflight.kafka().omissions());
      if (method == BackupMethod.DUMP) {
        for (DatabasePreflight each : preflight.databases()) {
          failures.addAll(omissions(each.database(), configuration));
        }
      }
      if (preflight.failures().isEmpty()) {
        try {
          findings.addAll(tryCut(preflight, kafka, configuration.timeout()));
          return new Check(findings, failures);
        } catch (BackupException e) {
          failures.add(e);
        } catch (KafkaException e) {
          failures.add(kafka.failed(e));
        }
      }
      findings.addAll(preflight.kafka().findings(Map.of()));
      preflight
          .debezium()
          .connectors()
          .forEach(each -> findings.add("connector " + each.summary()));
      return new Check(findings, failures);
    } catch (BackupException e) {
      return new Check(findings, List.of(e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<BackupException> omissions(Database database, Configuration configuration) {
    try (Session session = Session.open(database)) {
      session.execute("BEGIN READ ONLY");
      return ExtensionData.read(session, configuration.dumpOptions(database.name()).exclude())
          .omissions();
    } catch (BackupException e) {
      return List.of(e);
    }
  }

  /** Finds a cut in the same way as a backup, so that both refuse the same things. */
  private static List<String> tryCut(Preflight preflight, Kafka kafka, Duration timeout)
      throws BackupException, IOException, InterruptedException {
    try (Cut cut = new Cut(preflight, kafka, Spool.NOWHERE)) {
      String found = cut.find(timeout);
      List<String> findings = new ArrayList<>(preflight.kafka().findings(cut.topics()));
      for (SavedConnector each : cut.connectors()) {
        findings.add("connector %s; would save %s".formatted(each.summary(), each.extent()));
      }
      findings.addAll(preflight.debezium().warnings());
      findings.add(found);
      return findings;
    }
  }
}
