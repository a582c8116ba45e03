package cutline.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jline.utils.AttributedString;

/** Aligns rows of text in columns. Color codes don't count towards a cell's width. */
public final class TextTable {

  private static final String GAP = "  ";

  private TextTable() {}

  public static List<String> lines(List<List<String>> rows) {
    return lines(rows, Integer.MAX_VALUE);
  }

  /**
   * {@code figures} is the index of the first column with numbers, which are aligned to the right.
   */
  public static List<String> lines(List<List<String>> rows, int figures) {
    int columns = rows.stream().mapToInt(List::size).max().orElse(0);
    int[] widths = IntStream.range(0, columns).map(each -> width(rows, each, figures)).toArray();
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < row.size(); column++) {
        String cell = row.get(column);
        String padding = " ".repeat(Math.max(0, widths[column] - width(cell)));
        line.append(column == 0 ? "" : GAP);
        line.append(column < figures ? cell + padding : padding + cell);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }

  /**
   * Returns the width of a column. Text in the last cell of a row doesn't count, because it can use
   * the rest of the line.
   */
  private static int width(List<List<String>> rows, int column, int figures) {
    return rows.stream()
        .filter(row -> column < row.size() - 1 || (column < row.size() && column >= figures))
        .mapToInt(row -> width(row.get(column)))
        .max()
        .orElse(0);
  }

  private static int width(String cell) {
    return AttributedString.fromAnsi(cell).columnLength();
  }
}
