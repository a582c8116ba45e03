package cutline.backup.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Pieces of SQL. Every name and value from outside goes through one of these methods. */
public final class Sql {

  /** The rows of {@code pg_class} that belong to the application. */
  public static final String RELATIONS =
      """
      (SELECT * FROM pg_class c
        WHERE relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
          AND NOT EXISTS (SELECT FROM pg_depend
            WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')) c
      """;

  private Sql() {}

  public static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  public static String literal(@Nullable String text) {
    return text == null ? "NULL" : "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
  }

  /** Returns a query that is long enough for a file of its own. */
  public static String resource(String name) {
    try (InputStream in = Objects.requireNonNull(Sql.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
