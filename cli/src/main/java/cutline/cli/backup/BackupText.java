package cutline.cli.backup;

import cutline.backup.Manifest;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** Describes backups in one line each. */
public final class BackupText {

  private BackupText() {}

  static String line(Manifest backup) {
    return String.format(
        Locale.ROOT,
        "Backup %s   %s   %d services   %s in flight   %.1f s",
        backup.id(),
        backup.startedAt(),
        backup.services().size(),
        messages(backup.inFlight()),
        backup.durationMicros() / 1e6);
  }

  public static String verdict(Manifest backup, boolean isConsistent) {
    return isConsistent
        ? "Backup %s  ✓ consistent, %s in flight"
            .formatted(backup.id(), messages(backup.inFlight()))
        : "Backup %s  ✗ don't restore it".formatted(backup.id());
  }

  static String age(Manifest backup) {
    Duration age = Duration.between(Instant.parse(backup.startedAt()), Instant.now());
    if (age.toDays() > 0) {
      return age.toDays() + " d";
    } else if (age.toHours() > 0) {
      return age.toHours() + " h";
    }
    return age.toMinutes() > 0 ? age.toMinutes() + " min" : age.toSeconds() + " s";
  }

  static String messages(long count) {
    return count == 1 ? "1 message" : String.format(Locale.ROOT, "%,d messages", count);
  }
}
