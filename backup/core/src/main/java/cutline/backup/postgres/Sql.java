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

  /** An index has no row type, so its {@code reltype} is 0, like most types' {@code typelem}. */
  private static final String TYPES_CONTAINING =
      """
      (WITH RECURSIVE parts (whole, part) AS MATERIALIZED (
        SELECT oid, typelem FROM pg_type UNION SELECT oid, typbasetype FROM pg_type
        UNION SELECT reltype, atttypid FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
          WHERE reltype <> 0
        UNION SELECT unnest(ARRAY[rngtypid, rngmultitypid]), rngsubtype FROM pg_range
      ), types (id) AS (
        SELECT %s::regtype::oid UNION SELECT whole FROM types JOIN parts ON part = id
      )
      TABLE types)
      """;

  private Sql() {}

  /**
   * Returns a subquery for the oids of a type, and of the arrays, domains, composite types and
   * ranges that contain it at any depth.
   */
  public static String typesContaining(String type) {
    return TYPES_CONTAINING.formatted(literal(type));
  }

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
