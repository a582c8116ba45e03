package cutline.backup;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A connection whose errors name the database. It never reconnects. */
record Session(Database database, Connection connection) implements AutoCloseable {

  /** Identifies a running server. Servers made from one image share their system identifier. */
  static final String SERVER =
      "SELECT system_identifier || ' ' || extract(epoch FROM pg_postmaster_start_time()) FROM pg_control_system()";

  /** Like {@code pg_dump}, ignores the timeouts and the search path meant for the application. */
  private static final String SETTINGS =
      """
      SET search_path = pg_catalog; SET tcp_keepalives_idle = 20;
      SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('jit', 'statement_timeout',
        'transaction_timeout', 'idle_session_timeout', 'idle_in_transaction_session_timeout')
      """;

  static Session open(Database database) throws BackupException {
    Session session;
    try {
      session = new Session(database, database.connect());
    } catch (SQLException e) {
      throw database.failed(e);
    }
    try {
      session.run(SETTINGS);
      return session;
    } catch (BackupException e) {
      session.close();
      throw e;
    }
  }

  /** Runs statements in one round trip, and returns all values of their rows except nulls. */
  List<String> run(String sql) throws BackupException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      for (boolean hasRows = statement.execute(sql);
          hasRows || statement.getUpdateCount() != -1;
          hasRows = statement.getMoreResults()) {
        ResultSet row = statement.getResultSet();
        while (hasRows && row.next()) {
          for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
            Optional.ofNullable(row.getString(column)).ifPresent(values::add);
          }
        }
      }
    } catch (SQLException e) {
      throw database.failed(e);
    }
    return values;
  }

  /** Returns the last value; an empty string if there is none. */
  String text(String sql) throws BackupException {
    List<String> values = run(sql);
    return values.isEmpty() ? "" : values.getLast();
  }

  boolean is(String condition) throws BackupException {
    return text("SELECT " + condition).equals("t");
  }

  /** Returns the server's major version. */
  int version() throws BackupException {
    return Integer.parseInt(text("SHOW server_version_num")) / 10_000;
  }

  static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  static String literal(@Nullable String text) {
    return text == null ? "NULL" : "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      // The connection is broken, so the server ends the session by itself.
    }
  }
}
