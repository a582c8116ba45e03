package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Manifest;
import java.time.Duration;

/** Waits until a server has archived the part of its WAL that a recovery to a position needs. */
public final class WalArchive {

  private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final String LAST_ARCHIVED = "SELECT last_archived_wal FROM pg_stat_archiver";

  private WalArchive() {}

  /**
   * Ends the transaction of {@code pin}, which must be the session that read {@code lsn}. As long
   * as that session works, the server hasn't crashed or been replaced, so the position is still
   * valid.
   */
  public static Manifest.WalPosition await(Session pin, String lsn)
      throws BackupException, InterruptedException {
    // A recovery stops only if it finds a record past its target, so write a commit record.
    pin.execute("SELECT pg_current_xact_id(); COMMIT");
    // If the WAL has just been switched, the position is the start of an unfinished segment.
    String segment = pin.text("SELECT pg_walfile_name(pg_switch_wal() - 1)");
    String archived = pin.findText(LAST_ARCHIVED).orElse("");
    long archivedAt = System.nanoTime();
    while (archived.compareTo(segment) < 0) {
      if (System.nanoTime() - archivedAt > ARCHIVE_TIMEOUT.toNanos()) {
        throw new BackupException(
            Kind.SERVER,
            pin.database() + " has archived none of its WAL for a minute: check archive_command");
      }
      Thread.sleep(POLL_INTERVAL);
      String before = archived;
      archived = pin.findText(LAST_ARCHIVED).orElse("");
      archivedAt = archived.equals(before) ? archivedAt : System.nanoTime();
    }
    int timeline = Integer.parseInt(segment.substring(0, 8), 16);
    return new Manifest.WalPosition(
        pin.text("SELECT system_identifier FROM pg_control_system()"), timeline, lsn);
  }
}
