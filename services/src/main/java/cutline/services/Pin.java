package cutline.services;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The database's state at a cut.
 *
 * @param transaction keeps the state for {@code pg_dump --snapshot}
 */
record Pin(OpenTransaction transaction, @Nullable String exported, String lsn, int timeline)
    implements AutoCloseable {

  /**
   * The rollback removes the savepoint that the driver's {@code autosave} option sets. The position
   * includes commits that are visible but not on disk yet.
   */
  private static final String PIN =
      """
      ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ;
      SET LOCAL idle_in_transaction_session_timeout = '2min'; SET LOCAL lock_timeout = '10s';
      SET LOCAL tcp_keepalives_idle = 20; SET LOCAL tcp_keepalives_interval = 10;
      SELECT CASE WHEN ? THEN pg_export_snapshot() END, lsn::text, ('x' || left(pg_walfile_name(lsn), 8))::bit(32)::int
      FROM pg_current_wal_insert_lsn() lsn;
      SAVEPOINT unlocked
      """;

  /**
   * Pins the current state. The relay calls this between two commits of its own. So a recovery to
   * the log position includes the first of these commits, but not the second.
   */
  static Pin take(Database database, boolean isExported) throws SQLException {
    OpenTransaction transaction = database.open();
    try {
      Sql.Row<Pin> pin =
          row -> new Pin(transaction, row.getString(1), row.getString(2), row.getInt(3));
      return Sql.one(transaction.connection(), pin, PIN, isExported);
    } catch (SQLException | RuntimeException e) {
      transaction.close();
      throw e;
    }
  }

  /** Reads the service's part of a snapshot that the relay has just announced. */
  ServicePart read(String service, long snapshot) {
    try {
      if (Sql.number(transaction.connection(), "SELECT max(announced) FROM cutline.service")
          < snapshot) {
        return ServicePart.failed(service, "" + ServiceRow.serverChanged().getMessage());
      }
      ServicePart part =
          ServicePart.read(transaction.connection(), service, exported, lsn, timeline);
      if (exported != null) { // The pin stays open, and its locks would hold up VACUUM FULL.
        Sql.update(transaction.connection(), "ROLLBACK TO unlocked");
      }
      return part;
    } catch (SQLException e) {
      return failed(service, e);
    }
  }

  /**
   * Call this after the cut has committed. Until then, a crash can undo the log before the pinned
   * position, and the cut would take its place. Every crash also ends this pin's session.
   */
  boolean isAlive() throws SQLException {
    return transaction.connection().isValid(0);
  }

  static ServicePart failed(String service, SQLException why) {
    String first = ("" + why.getMessage()).lines().findFirst().orElse("");
    return ServicePart.failed(service, "the state of the database could not be pinned: " + first);
  }

  @Override
  public void close() {
    transaction.close();
  }
}
