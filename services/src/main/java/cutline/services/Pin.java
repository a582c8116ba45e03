package cutline.services;

import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The database's state at a cut.
 *
 * @param transaction keeps the state for {@code pg_dump --snapshot}
 */
record Pin(OpenTransaction transaction, @Nullable String exported, String lsn, int timeline)
    implements AutoCloseable {

  private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(30);

  private static final String PIN =
      """
      SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
      SET LOCAL idle_in_transaction_session_timeout = '2min';
      SELECT CASE WHEN ? THEN pg_export_snapshot() END, lsn::text, left(pg_walfile_name(lsn), 8)
      FROM pg_current_wal_lsn() lsn
      """;

  /**
   * Pins the current state. The relay calls this between two commits of its own. So a recovery to
   * the log position includes the first of these commits, but not the second.
   */
  static Pin take(DataSource source, boolean isExported) throws SQLException {
    OpenTransaction transaction = OpenTransaction.begin(source, STATEMENT_TIMEOUT);
    try {
      return Database.query(
              transaction.connection(),
              row ->
                  new Pin(
                      transaction,
                      row.getString(1),
                      row.getString(2),
                      Integer.parseInt(row.getString(3), 16)),
              PIN,
              isExported)
          .getFirst();
    } catch (SQLException | RuntimeException e) {
      transaction.close();
      throw e;
    }
  }

  /** Reads the pinned state. This counts messages, so call it after the cut. */
  ServicePart part(String service) throws SQLException {
    return ServicePart.read(transaction.connection(), service, exported, lsn, timeline);
  }

  @Override
  public void close() {
    transaction.close();
  }
}
