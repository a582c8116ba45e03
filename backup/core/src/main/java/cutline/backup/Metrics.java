package cutline.backup;

import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Describes a directory of backups for the textfile collector of Prometheus's node exporter. */
public final class Metrics {

  private static final String GAUGE =
      """
      # HELP cutline_backup_%1$s %2$s
      # TYPE cutline_backup_%1$s gauge
      cutline_backup_%1$s{directory="%3$s"} %4$s
      """;

  private static final String LOST_HEADER =
      """
      # HELP cutline_backup_lost_offsets How many offsets expired before the group read them, according to the newest backup.
      # TYPE cutline_backup_lost_offsets gauge
      """;

  private static final String NEW_LOSS_HEADER =
      """
      # HELP cutline_backup_new_loss The previous backup has records that the newest one lacks: unread ones or, without a group, a topic's history.
      # TYPE cutline_backup_new_loss gauge
      """;

  private static final String SAMPLE =
      """
      cutline_backup_%s{directory="%s",group="%s",topic="%s"} %s
      """;

  private Metrics() {}

  /**
   * Replaces a metrics file in one step. All users can read it. Call this before {@link
   * Backup#keep}, because it compares the newest backup with the previous one.
   *
   * @param file should end in {@code .prom}
   * @param parent the directory for all backups; if its newest backup is missing or unreadable, the
   *     time is 0. A {@link Backup#isMisdated misdated} one doesn't count, and only a {@link
   *     Manifest#isComplete complete} one counts as a success
   * @param hasSucceeded whether the latest attempt has succeeded
   * @throws BackupException if the file can't be written
   */
  public static void write(Path file, Path parent, boolean hasSucceeded) throws BackupException {
    String label = escape(parent.toAbsolutePath().normalize().toString());
    Optional<Manifest> newest = newest(parent, _ -> true);
    String text =
        GAUGE.formatted(
                "last_run_success",
                "Whether the latest attempt has succeeded.",
                label,
                hasSucceeded ? 1 : 0)
            + GAUGE.formatted(
                "last_success_timestamp_seconds",
                "The time of the newest complete backup.",
                label,
                newest(parent, Manifest::isComplete)
                    .map(each -> each.time().getEpochSecond())
                    .orElse(0L))
            + GAUGE.formatted(
                "duration_seconds",
                "How long the newest backup took.",
                label,
                newest.map(Manifest::durationMicros).orElse(0L) / 1e6)
            + (hasSucceeded ? newLosses(parent, label) : "")
            + newest.map(each -> losses(each, label)).orElse("");
    try {
      Path draft =
          Files.writeString(
              Files.createTempFile(file.toAbsolutePath().resolveSibling(""), "cutline", ".tmp"),
              text);
      Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw BackupException.ofFile("the metrics can't be written to " + file, e);
    }
  }

  private static String losses(Manifest manifest, String directory) {
    StringBuilder text = new StringBuilder(LOST_HEADER);
    manifest
        .topics()
        .forEach((name, topic) -> {
          Map<String, Long> counts = new TreeMap<>();
          for (Manifest.Partition each : topic.partitions()) {
            each.lost().forEach((group, at) -> counts.merge(group, each.start() - at, Long::sum));
          }
          counts.forEach((group, count) ->
              text.append(sample("lost_offsets", directory, new Loss(name, group), count)));
        });
    return text.toString();
  }

  private static String newLosses(Path parent, String directory) throws BackupException {
    StringBuilder text = new StringBuilder(NEW_LOSS_HEADER);
    List<Backup> all = Backup.list(parent);
    List<Backup> older =
        newest(parent, _ -> true).isEmpty() ? List.of() : all.getFirst().replaced();
    if (!older.isEmpty()) {
      Loss.between(older.getFirst().manifest(), all.getFirst().manifest())
          .forEach(loss -> text.append(sample("new_loss", directory, loss, 1)));
    }
    return text.toString();
  }

  private static String sample(String metric, String directory, Loss loss, long value) {
    return SAMPLE.formatted(metric, directory, escape(loss.group()), escape(loss.topic()), value);
  }

  private static String escape(String label) {
    return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  private static Optional<Manifest> newest(Path parent, Predicate<Manifest> counts) {
    try {
      for (Backup backup : Backup.list(parent)) {
        if (!backup.isMisdated() && counts.test(backup.manifest())) {
          return Optional.of(backup.manifest());
        }
      }
      return Optional.empty();
    } catch (BackupException e) {
      return Optional.empty(); // This raises the alert, as it should.
    }
  }
}
