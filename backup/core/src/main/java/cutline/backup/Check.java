package cutline.backup;

import cutline.backup.cut.Cut;
import cutline.backup.cut.Survey;
import cutline.backup.kafka.Kafka;
import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Pin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Whether an application can be backed up.
 *
 * @param findings the databases, topics and groups, and the result of a trial cut; one line each
 * @param failures why a backup would fail; empty if it would work
 */
public record Check(List<String> findings, List<BackupException> failures) {

  /** What the application must do to survive a crash, and thus a restore. No check can see this. */
  public static final List<String> CONDITIONS =
      List.of(
          "sends through an outbox, after its commit, with acks=all",
          "commits offsets to Kafka, and only after its work",
          "recognizes duplicates by an id in the message, not by offset",
          "repeats or undoes direct calls that a crash has interrupted",
          "keeps its state only in these databases and topics");

  private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Surveys the servers and tries a cut, for about ten seconds. Changes nothing, but uses the brake
   * if it is installed and needed.
   *
   * @param configuration the application
   * @param pin how the backup would save the databases
   * @return the result, even if no server can be reached
   * @throws InterruptedException if this thread is interrupted
   */
  public static Check of(Configuration configuration, Pin pin) throws InterruptedException {
    List<String> findings = new ArrayList<>();
    try (Kafka kafka = new Kafka(configuration)) {
      Survey survey = Survey.of(configuration, kafka, pin);
      survey.databases().forEach(database -> findings.add(database.finding()));
      findings.addAll(survey.kafka().findings());
      if (survey.failures().isEmpty()) {
        try (Cut cut = new Cut(survey, kafka)) {
          findings.add(cut.find(Collections.min(List.of(TRIAL_TIMEOUT, configuration.timeout()))));
          cut.topics(); // Refuses groups without offsets.
        }
      }
      return new Check(findings, survey.failures());
    } catch (BackupException e) {
      return new Check(findings, List.of(e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
