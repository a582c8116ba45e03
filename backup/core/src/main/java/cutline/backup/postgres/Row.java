package cutline.backup.postgres;

import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One row of a query's result. Asking for a column that it lacks is a bug, and throws. */
public record Row(List<String> columns, List<@Nullable String> values) {

  static List<Row> readAll(ResultSet result) throws SQLException {
    ResultSetMetaData shape = result.getMetaData();
    List<String> columns = new ArrayList<>();
    for (int column = 1; column <= shape.getColumnCount(); column++) {
      columns.add(shape.getColumnLabel(column));
    }
    List<Row> rows = new ArrayList<>();
    while (result.next()) {
      List<@Nullable String> values = new ArrayList<>();
      for (int column = 1; column <= columns.size(); column++) {
        values.add(result.getString(column));
      }
      rows.add(new Row(columns, values));
    }
    return rows;
  }

  /** Returns a column that may be null. */
  public Optional<String> findText(String column) {
    if (!columns.contains(column)) {
      throw new IllegalArgumentException("no column %s among %s".formatted(column, columns));
    }
    return Optional.ofNullable(values.get(columns.indexOf(column)));
  }

  public String text(String column) {
    return findText(column).orElseThrow(() -> new IllegalStateException(column + " is null"));
  }

  public boolean is(String column) {
    return text(column).equals("t");
  }

  public int integer(String column) {
    return Integer.parseInt(text(column));
  }

  @Nullable String onlyValue() {
    if (columns.size() != 1) {
      throw new IllegalStateException("expected one column, but got " + columns);
    }
    return values.getFirst();
  }
}
