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

  /** The rows of {@code pg_largeobject_metadata} whose objects the session's role can't read. */
  public static final String UNREADABLE_LARGE_OBJECTS =
      """
      pg_largeobject_metadata
      WHERE NOT current_setting('lo_compat_privileges')::boolean
        AND NOT pg_has_role(lomowner, 'USAGE')
        AND NOT EXISTS (SELECT FROM aclexplode(lomacl)
          WHERE privilege_type = 'SELECT' AND (grantee = 0 OR pg_has_role(grantee, 'USAGE')))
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
