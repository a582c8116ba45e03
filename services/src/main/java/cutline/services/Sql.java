package cutline.services;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Runs prepared statements, and collects their results. */
final class Sql {

  @FunctionalInterface
  interface Row<T> {
    T of(ResultSet row) throws SQLException;
  }

  private Sql() {}

  /** Returns the rows of the only statement in {@code sql} that has any. */
  static <T> List<T> query(
      Connection connection, Row<T> row, String sql, @Nullable Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = prepared(connection, sql, arguments)) {
      boolean hasRows = statement.execute();
      Errors.requireReplicated(statement.getWarnings()); // sql may end with a COMMIT.
      while (!hasRows && statement.getUpdateCount() >= 0) {
        hasRows = statement.getMoreResults();
      }
      List<T> result = new ArrayList<>();
      for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
        result.add(row.of(rows));
      }
      return result;
    }
  }

  /** Returns the first row of a query that always has one. */
  static <T> T one(Connection connection, Row<T> row, String sql, @Nullable Object... arguments)
      throws SQLException {
    return query(connection, row, sql, arguments).getFirst();
  }

  /** Returns the number that a query selects; 0 for {@code NULL}. */
  static long number(Connection connection, String sql, Object... arguments) throws SQLException {
    return one(connection, row -> row.getLong(1), sql, arguments);
  }

  static <K, V> Map<K, V> map(
      Connection connection, Row<K> key, Row<V> value, String sql, Object... arguments)
      throws SQLException {
    Map<K, V> map = new TreeMap<>();
    query(connection, row -> map.put(key.of(row), value.of(row)) == null, sql, arguments);
    return map;
  }

  /** Unlike {@link #query}, doesn't check that a {@code COMMIT} has reached the standby. */
  static int update(Connection connection, String sql, @Nullable Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = prepared(connection, sql, arguments)) {
      return statement.executeUpdate();
    }
  }

  /** Returns an argument for {@code unnest(?::bigint[])}. */
  static <T> long[] column(Collection<T> rows, ToLongFunction<T> value) {
    return rows.stream().mapToLong(value).toArray();
  }

  private static PreparedStatement prepared(
      Connection connection, String sql, @Nullable Object... arguments) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    statement.setFetchSize(0); // Fetch all rows at once, because sql may end with a COMMIT.
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] == null) {
        statement.setString(i + 1, null); // Without a type, the driver may need another round trip.
      } else {
        statement.setObject(i + 1, arguments[i]);
      }
    }
    return statement;
  }
}
