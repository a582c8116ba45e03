package cutline.backup.postgres;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A connection whose errors name the database. It never reconnects. */
public record Session(Database database, Connection connection) implements AutoCloseable {

  /** Identifies a running server. Servers made from one image share their system identifier. */
  public static final String SERVER =
      "SELECT system_identifier || ' ' || extract(epoch FROM pg_postmaster_start_time()) FROM pg_control_system()";

  public static Session open(Database database) throws BackupException {
    try {
      return new Session(database, Connections.openSafely(database));
    } catch (SQLException e) {
      throw Connections.failed(database, e);
    }
  }

  /** Runs statements in one round trip, and ignores their results. */
  public void execute(String sql) throws BackupException {
    rows(sql);
  }

  /** Runs statements in one round trip, and returns the rows of all of them, in order. */
  public List<Row> rows(String sql) throws BackupException {
    List<Row> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      boolean hasRows = statement.execute(sql);
      while (hasRows || statement.getUpdateCount() != -1) {
        if (hasRows) {
          rows.addAll(Row.readAll(statement.getResultSet()));
        }
        hasRows = statement.getMoreResults();
      }
    } catch (SQLException e) {
      throw Connections.failed(database, e);
    }
    return rows;
  }

  /** Runs a query that always has exactly one row. */
  public Row row(String sql) throws BackupException {
    List<Row> rows = rows(sql);
    if (rows.size() != 1) {
      throw new IllegalStateException("%d rows instead of one: %s".formatted(rows.size(), sql));
    }
    return rows.getFirst();
  }

  /** Runs a query that has one column, which is never null. */
  public List<String> texts(String sql) throws BackupException {
    return rows(sql).stream().map(row -> requireNonNull(row.onlyValue(), sql)).toList();
  }

  /** Runs a query that always has exactly one value. */
  public String text(String sql) throws BackupException {
    return requireNonNull(row(sql).onlyValue(), sql);
  }

  /** Returns the value of a query's first row; empty if there is no row, or the value is null. */
  public Optional<String> findText(String sql) throws BackupException {
    return rows(sql).stream().findFirst().map(Row::onlyValue);
  }

  /** Returns whether {@code SELECT condition} yields true, rather than false, null or no row. */
  public boolean is(String condition) throws BackupException {
    return findText("SELECT " + condition).equals(Optional.of("t"));
  }

  /** Lets statements take as long as they need. */
  public void removeTimeout() throws BackupException {
    try {
      connection.setNetworkTimeout(Runnable::run, 0);
    } catch (SQLException e) {
      throw Connections.failed(database, e);
    }
  }

  /** Returns the server's major version. */
  public int version() throws BackupException {
    return Integer.parseInt(text("SHOW server_version_num")) / 10_000;
  }

  public String quotedRole() throws BackupException {
    return text("SELECT quote_ident(current_user)");
  }

  public boolean isSuperuser() throws BackupException {
    return is("current_setting('is_superuser')::boolean");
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
