package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A checksum for each table in a script from {@code pg_dump --data-only --quote-all-identifiers}.
 * All large objects count as one more table.
 *
 * <p>A table's checksum is the sum of its rows' hashes, and a row's is made from the sum of its
 * fields' hashes. So the order of neither matters: a restore may change both, the latter in tables
 * that inherit columns. No row is held in memory. The hash is FNV-1a, which detects accidents. An
 * attacker would gain nothing from a collision, being able to change the rows after the restore.
 */
final class RowChecksums {

  static final String LARGE_OBJECTS = "the large objects";
  private static final Pattern IDENTIFIER = Pattern.compile("(\"[^\"]*\")+");

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** What a column's type has to do with {@code xml}. */
  enum Xml {
    NONE,
    /** It is {@code xml}, or a domain over it. */
    PLAIN,
    /** It is an array or a composite type that contains {@code xml}. */
    NESTED
  }

  private final Map<String, Xml> xmlColumns;
  private final Map<String, Long> sums = new LinkedHashMap<>();
  private final byte[] buffer = new byte[1 << 16];
  private InputStream script = InputStream.nullInputStream();
  private int position;
  private int limit;

  /**
   * PostgreSQL drops a leading line break whenever it prints an {@code xml} value, so such line
   * breaks don't count.
   *
   * @param xmlColumns the columns whose types contain {@code xml}, each as in {@code
   *     "public"."invoice"."body"}
   */
  RowChecksums(Map<String, Xml> xmlColumns) {
    this.xmlColumns = xmlColumns;
  }

  /** Returns the names, without quotes, of the tables that have other rows there, or are gone. */
  List<String> differencesFrom(RowChecksums other) {
    return Stream.concat(sums.keySet().stream(), other.sums.keySet().stream())
        .distinct()
        .filter(table -> !sums.getOrDefault(table, 0L).equals(other.sums.get(table)))
        .map(table -> table.replace("\"", ""))
        .toList();
  }

  void read(InputStream in) throws IOException {
    script = in;
    long largeObject = 0;
    while (hasNext()) {
      byte[] line = readLine();
      String text = new String(line, UTF_8);
      if (text.startsWith("COPY ")) {
        readRows(IDENTIFIER.matcher(text).results().map(MatchResult::group).toList());
      } else if (text.startsWith("SELECT pg_catalog.lo_open(")) { // This line has its id.
        largeObject = hash(FNV_OFFSET, line);
      } else if (text.startsWith("SELECT pg_catalog.lowrite(")) {
        largeObject = hash(largeObject, line);
      } else if (text.startsWith("SELECT pg_catalog.lo_close(")) {
        sums.merge(LARGE_OBJECTS, mix(largeObject), Long::sum);
      }
    }
  }

  /** A line break in a quoted name doesn't end the line, so no name can fake a statement. */
  private byte[] readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    byte next = next();
    boolean isComment = next == '-';
    for (byte quote = 0; next != '\n' || quote != 0; next = next()) {
      line.write(next);
      if (quote == 0 && !isComment && (next == '"' || next == '\'')) {
        quote = next;
      } else if (next == quote) {
        quote = 0;
      }
    }
    return line.toByteArray();
  }

  /** {@code names} are those of the schema, the table and its columns. */
  private void readRows(List<String> names) throws IOException {
    long[] columns =
        names.stream().skip(2).mapToLong(name -> hash(FNV_OFFSET, name.getBytes(UTF_8))).toArray();
    String table = String.join(".", names.subList(0, 2));
    List<Xml> xml =
        names.stream()
            .skip(2)
            .map(name -> xmlColumns.getOrDefault(table + "." + name, Xml.NONE))
            .toList();
    long sum = 0;
    for (byte first = next(); !isEndOfRows(first); first = next()) {
      sum += hashRow(first, columns, xml);
    }
    // If partitions are loaded through their parent, its name appears once for each of them.
    sums.merge("table " + table, sum, Long::sum);
  }

  /** The rows end with {@code \.}, which can't start a row, because backslashes are doubled. */
  private boolean isEndOfRows(byte first) throws IOException {
    return first == '\\' && hasNext() && buffer[position] == '.';
  }

  /** Tabs and line breaks in values are escaped, so they always end a field. */
  private long hashRow(byte first, long[] columns, List<Xml> xml) throws IOException {
    long row = FNV_OFFSET;
    for (int i = 0; i < columns.length; i++) {
      byte next = i == 0 ? first : next();
      long field =
          switch (xml.get(i)) {
            case NONE -> hashField(columns[i], next);
            case PLAIN -> hashField(columns[i], skipLineBreaks(next));
            case NESTED -> hashNestedXml(columns[i], next);
          };
      row += mix(field);
    }
    return mix(row);
  }

  /** Returns the first byte of a field after its leading line breaks. */
  private byte skipLineBreaks(byte first) throws IOException {
    byte next = first;
    while (next == '\\' && hasNext() && buffer[position] == 'n') {
      position++;
      next = next();
    }
    return next;
  }

  private long hashField(long hash, byte first) throws IOException {
    for (byte next = first; next != '\t' && next != '\n'; next = next()) {
      hash = hash(hash, next);
    }
    return hash;
  }

  /**
   * Skips line breaks wherever a value may start. In an array or a composite value, a line break
   * also puts the value in quotes, which an outer value escapes. So quotes and backslashes don't
   * count, either.
   */
  private long hashNestedXml(long hash, byte first) throws IOException {
    boolean isAtStart = true;
    for (byte next = first; next != '\t' && next != '\n'; next = next()) {
      boolean isEscaped = next == '\\';
      byte letter = isEscaped ? next() : next;
      if (letter != '"' && letter != '\\' && !(isAtStart && isEscaped && letter == 'n')) {
        hash = hash(isEscaped ? hash(hash, next) : hash, letter);
        isAtStart = letter == '{' || letter == '(' || letter == ',';
      }
    }
    return hash;
  }

  private static long hash(long hash, byte[] bytes) {
    for (byte each : bytes) {
      hash = hash(hash, each);
    }
    return hash;
  }

  private static long hash(long hash, byte next) {
    return (hash ^ (next & 0xff)) * FNV_PRIME;
  }

  /** The finalizer of SplitMix64. Without it, 1 and 4 could have the same sum as 2 and 3. */
  private static long mix(long hash) {
    hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
    hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
    return hash ^ (hash >>> 31);
  }

  private byte next() throws IOException {
    if (!hasNext()) {
      throw new EOFException("the script is incomplete");
    }
    return buffer[position++];
  }

  private boolean hasNext() throws IOException {
    if (position == limit) {
      position = 0;
      limit = script.readNBytes(buffer, 0, buffer.length);
    }
    return position < limit;
  }
}
