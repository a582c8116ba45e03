package cutline.postgres;

import static cutline.postgres.Database.ANSWER_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.store.Store.StoreException;
import java.net.URLDecoder;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Says in which schema a store's tables are. A store finds its schema once, at its start, because
 * pools and poolers may lend a session with any other.
 */
public final class Schema {

  /**
   * The first session's current schema. It is refused if the URL names another one, or if it is
   * only a default and the member has a state in another schema.
   */
  public static final Schema OF_SESSION = new Schema(null);

  private static final Pattern IN_URL = Pattern.compile(".*[?&]currentSchema=([^&]+).*");

  /** Returns the current schema, and whether the client has chosen it, rather than a default. */
  private static final Sql READ_CURRENT =
      Sql.of(
          "SELECT current_schema, source IN ('client', 'session') FROM pg_settings WHERE name = 'search_path'");

  /** Returns the schemas with stores that this role may read, beginning with the current one. */
  private static final Sql READ_USED =
      Sql.of(
          """
          SELECT nspname FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
          WHERE relname = 'cutline_member' AND has_schema_privilege(relnamespace, 'USAGE')
            AND has_table_privilege(pg_class.oid, 'SELECT')
          ORDER BY nspname <> current_schema, nspname\
          """);

  /**
   * The search path whose first usable schema has the tables; {@code null} to use the session's.
   */
  private final @Nullable String searchPath;

  private Schema(@Nullable String searchPath) {
    this.searchPath = searchPath;
  }

  /** Returns the schema with exactly this name. */
  public static Schema named(String name) {
    return new Schema(Sql.identifier(name));
  }

  /** Returns the schema that this value of the driver's {@code currentSchema} stands for. */
  public static Schema firstOf(String searchPath) {
    return new Schema(searchPath);
  }

  /**
   * Returns the schema's name. This method only reads, so that no tables are created in a wrong
   * schema.
   */
  String find(Session session, String member) throws SQLException, StoreException {
    if (searchPath != null) {
      return first(session, searchPath);
    }
    Object[] row = session.execute(READ_CURRENT, ANSWER_TIMEOUT).getFirst();
    Matcher url = IN_URL.matcher(session.url());
    if (url.matches()) {
      String wanted = first(session, URLDecoder.decode(url.group(1), UTF_8));
      if (!wanted.equals(row[0])) {
        throw new StoreException(
            "the URL names the schema %s, but a pool or pooler has changed it; pass the right one to store(dataSource, schema)"
                .formatted(wanted));
      }
      return wanted;
    }
    if (row[0] == null) {
      throw missing("the schema");
    }
    boolean isChosen = (Boolean) row[1];
    if (!isChosen) {
      requireNotElsewhere(session, (String) row[0], member);
    }
    return (String) row[0];
  }

  private static String first(Session session, String searchPath) throws SQLException {
    Sql read = Sql.of("SELECT current_schema FROM set_config('search_path', ?, true)", searchPath);
    if (session.execute(read, ANSWER_TIMEOUT).getFirst()[0] instanceof String name) {
      return name;
    }
    throw missing("the schema " + searchPath);
  }

  private static SQLException missing(String schema) {
    return new SQLException(
        schema + " doesn't exist, or this role may not use it", SqlErrors.NO_SCHEMA);
  }

  /**
   * Fails if the member has no commits in the current schema, but has some in another. A pool has
   * then probably lost the schema setting, and the member would start with an empty state.
   */
  private static void requireNotElsewhere(Session session, String current, String member)
      throws SQLException, StoreException {
    for (Object[] row : session.execute(READ_USED, ANSWER_TIMEOUT)) {
      String schema = (String) row[0];
      Sql read = new Statements(schema, member, 0).readHead();
      List<Object[]> head = session.execute(read, ANSWER_TIMEOUT);
      if (head.isEmpty() || Statements.Head.of(head.getFirst()).commits() == 0) {
        continue;
      }
      if (schema.equals(current)) {
        return;
      }
      throw new StoreException(
          "%s would start empty in the schema %s, but has a state in the schema %s; name the right one, with store(dataSource, schema) or the URL's parameter currentSchema"
              .formatted(member, current, schema));
    }
  }
}
