package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.SqlStatement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A dump refers to roles, such as the owners of tables, but only {@code pg_dumpall} defines them.
 */
public final class DumpedRoles {

  /**
   * The roles that the database mentions, the members that use their privileges, and the groups of
   * all those. An administrator's groups don't count: it is in every group that it has created.
   */
  private static final String NEEDED =
      """
      WITH RECURSIVE here AS (
        SELECT oid, datdba FROM pg_database WHERE datname = current_database()
      ), mentioned AS (
        SELECT refobjid AS role FROM pg_shdepend, here
        WHERE refclassid = 'pg_authid'::regclass AND classid || ' ' || objid <> ALL ('{%s}')
          AND (dbid = here.oid OR (classid = 'pg_database'::regclass AND objid = here.oid))
        UNION SELECT datdba FROM here
        UNION SELECT setrole FROM pg_db_role_setting, here WHERE setdatabase = here.oid
        UNION SELECT 10 -- pg_shdepend never lists the server's first superuser.
      ), users AS (
        SELECT role FROM mentioned
        UNION SELECT member FROM users JOIN pg_auth_members m ON role = roleid
        WHERE NOT to_jsonb(m) @> '{"inherit_option": false, "set_option": false}' -- PostgreSQL 16
      ), needed AS (
        SELECT role FROM users
        UNION SELECT roleid FROM needed JOIN pg_auth_members ON role = member JOIN pg_roles r ON r.oid = role
        WHERE NOT rolsuper AND NOT rolcreaterole
      )
      SELECT rolname FROM %s JOIN pg_roles ON oid = role
      """;

  private static final String LOGINS =
      """
      SELECT rolname FROM pg_roles
      WHERE rolcanlogin AND rolname <> session_user AND has_database_privilege(oid, current_database(), 'CONNECT')
      ORDER BY 1
      """;

  private DumpedRoles() {}

  static Map<String, List<String>> needed(Session session, Scope scope)
      throws BackupException, InterruptedException {
    List<String> needed = names("needed", session, scope);
    Map<String, List<String>> roles = all(session);
    Set<String> unrelated = new HashSet<>(roles.keySet());
    needed.forEach(unrelated::remove);
    roles.keySet().removeAll(unrelated);
    roles
        .values()
        .forEach(own -> own.removeIf(sql -> SqlStatement.parse(sql).grantsOneOf(unrelated)));
    return roles;
  }

  /** Returns the roles that the dump itself names. */
  static List<String> mentioned(Session session, Scope scope) throws BackupException {
    return names("mentioned", session, scope);
  }

  private static List<String> names(String subquery, Session session, Scope scope)
      throws BackupException {
    return session.texts(NEEDED.formatted(String.join(",", scope.excludedKeys()), subquery));
  }

  /** Returns the other roles that can log in to the database, apart from the session's own. */
  static List<String> loginsBeyond(Session session, Set<String> saved) throws BackupException {
    return session.texts(LOGINS).stream().filter(role -> !saved.contains(role)).toList();
  }

  /** Returns the statements for each role of a server. The first one creates the role. */
  public static Map<String, List<String>> all(Session session)
      throws BackupException, InterruptedException {
    // A time zone of our own makes the dates of two servers comparable.
    Database database =
        session.database().withOptions(Map.of("timezone", "UTC", "datestyle", "ISO"));
    String script =
        new PostgresTool(database, session.version())
            .run(
                "pg_dumpall",
                PostgresTool.CONNECT,
                // A name with an equals sign would be read as connection settings.
                "--database=dbname='%s'"
                    .formatted(database.dbname().replaceAll("['\\\\]", "\\\\$0")),
                "--roles-only",
                "--no-role-passwords");
    Map<String, List<String>> roles = new TreeMap<>();
    for (SqlStatement statement : SqlStatement.parseAll(script)) {
      if (statement.startsWith("ALTER", "ROLE") && statement.has("WITH")) {
        // Only a superuser may write NOSUPERUSER in ALTER ROLE, but anyone may in CREATE ROLE.
        roles.put(
            statement.nameAfter("ROLE"),
            new ArrayList<>(List.of(statement.withVerb("CREATE").toString())));
      } else if (statement.has("ROLE") || statement.startsWith("GRANT")) {
        List<String> own = roles.get(statement.nameAfter(statement.has("ROLE") ? "ROLE" : "TO"));
        if (own != null) {
          add(own, statement.before("GRANTED")); // The target may lack the grantor.
        }
      }
    }
    return roles;
  }

  /** Since PostgreSQL 16, a membership can be granted several times. Its options then add up. */
  private static void add(List<String> statements, SqlStatement next) {
    SqlStatement membership = next.before("WITH");
    for (int i = 0; i < statements.size() && next.has("INHERIT"); i++) {
      SqlStatement earlier = SqlStatement.parse(statements.get(i));
      if (earlier.before("WITH").equals(membership)) {
        boolean inherits = earlier.has("TRUE") || next.has("TRUE");
        statements.set(
            i,
            membership
                + " WITH "
                + (earlier.has("ADMIN") || next.has("ADMIN") ? "ADMIN OPTION, " : "")
                + (inherits ? "INHERIT TRUE" : "INHERIT FALSE")
                + (earlier.has("SET") && next.has("SET") ? ", SET FALSE" : ""));
        return;
      }
    }
    statements.add(next.toString());
  }
}
