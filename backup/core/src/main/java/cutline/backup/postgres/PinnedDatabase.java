package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import java.time.Duration;
import java.util.List;

/** A database's snapshot. It stays open as a transaction, so that its state can be dumped. */
public final class PinnedDatabase {

  /** The snapshot is taken first, so the WAL position includes every commit that it sees. */
  private static final String PIN =
      "ROLLBACK AND CHAIN; SELECT pg_current_snapshot() AS snapshot, pg_current_wal_insert_lsn() AS lsn";

  private static final Duration MAX_IDLE = Duration.ofMinutes(30);

  private final Session pin;
  private String snapshot = "";
  private String lsn = "";

  public PinnedDatabase(Session pin) throws BackupException {
    this.pin = pin;
    // If this process freezes, its snapshot must not hold back vacuum forever.
    pin.execute("SET idle_in_transaction_session_timeout = " + MAX_IDLE.toMillis());
    pin.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
  }

  /** Replaces the snapshot with a new one. */
  void pin() throws BackupException {
    Row position = pin.row(PIN);
    snapshot = position.text("snapshot");
    lsn = position.text("lsn");
  }

  /** Restarts the idle timeout. */
  public void keepAlive() {
    try {
      pin.execute("SELECT");
    } catch (BackupException e) {
      // Either the database is saved, or its dump reports the lost session.
    }
  }

  /** Returns the session that sees the snapshot. */
  public Session session() {
    return pin;
  }

  Database database() {
    return pin.database();
  }

  String snapshot() {
    return snapshot;
  }

  String lsn() {
    return lsn;
  }

  /** Returns whether the snapshot sees a committed transaction, given the low half of its id. */
  public boolean sees(int transaction) {
    String[] parts = snapshot.split(":", -1); // xmin:xmax:running,running
    long xmax = Long.parseLong(parts[1]);
    int distance = transaction - (int) xmax;
    return distance < 0
        && !List.of(parts[2].split(",", -1)).contains(Long.toString(xmax + distance));
  }
}
