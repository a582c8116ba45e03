package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.Session;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Optional;
import java.util.Set;

/** A transaction that survives rejected statements. */
final class Transaction implements AutoCloseable {

  /** If a role may not revoke or grant a privilege, PostgreSQL only warns. */
  private static final Set<String> IGNORED_GRANT = Set.of("01006", "01007");

  private final Session session;

  Transaction(Session session) throws BackupException {
    this.session = session;
    session.execute("BEGIN");
  }

  /** Runs a statement, and returns the server's reason if it is rejected. */
  Optional<String> attempt(String sql) throws BackupException {
    session.execute("SAVEPOINT attempt");
    try (Statement statement = session.connection().createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
      SQLWarning warning = statement.getWarnings();
      if (warning != null && IGNORED_GRANT.contains(warning.getSQLState())) {
        throw warning;
      }
    } catch (SQLException e) {
      session.execute("ROLLBACK TO attempt; RELEASE attempt"); // Throws if the connection was lost.
      return Optional.of(String.valueOf(e.getMessage()).replaceFirst("^ERROR: ", ""));
    }
    session.execute("RELEASE attempt");

    return Optional.empty();
  }

  void commit() throws BackupException {
    session.execute("COMMIT");
  }

  @Override
  public void close() throws BackupException {
    session.execute("ROLLBACK");
  }
}
