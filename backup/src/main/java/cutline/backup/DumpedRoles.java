package cutline.backup;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Saves and recreates database roles. A dump refers to roles, such as the owners of tables, but
 * doesn't contain them.
 */
final class DumpedRoles {

  private static final String ROLES =
      """
      WITH RECURSIVE here AS (
        SELECT oid, datdba FROM pg_database WHERE datname = current_database()
      ), direct AS (
        SELECT refobjid AS role FROM pg_shdepend d, here
        WHERE refclassid = 'pg_authid'::regclass
          AND (dbid = here.oid OR (classid = 'pg_database'::regclass AND objid = here.oid))
        UNION SELECT datdba FROM here
        UNION SELECT setrole FROM pg_db_role_setting, here WHERE setdatabase = here.oid
      ), needed AS (
        SELECT role FROM direct
        UNION SELECT CASE role WHEN member THEN roleid ELSE member END
        FROM pg_auth_members JOIN needed ON role IN (member, roleid) AND roleid >= 16384 -- not built-in
      ), roles AS (
        SELECT r.* FROM needed JOIN pg_roles r ON r.oid = role WHERE rolname NOT LIKE 'pg\\_%'
      )
      SELECT rolname, 1 AS place, format('CREATE ROLE %I', rolname) || concat(
          CASE WHEN rolsuper THEN ' SUPERUSER' END, CASE WHEN rolcreaterole THEN ' CREATEROLE' END,
          CASE WHEN rolcreatedb THEN ' CREATEDB' END, CASE WHEN rolcanlogin THEN ' LOGIN' END,
          CASE WHEN rolreplication THEN ' REPLICATION' END,
          CASE WHEN rolbypassrls THEN ' BYPASSRLS' END, CASE WHEN NOT rolinherit THEN ' NOINHERIT' END)
        FROM roles
      UNION ALL SELECT rolname, 2, format('GRANT %I TO %I', pg_get_userbyid(roleid), rolname)
          || CASE WHEN j->>'set_option' IS NOT NULL THEN format(' WITH ADMIN %s, INHERIT %s, SET %s',
              j->>'admin_option', j->>'inherit_option', j->>'set_option') -- since PostgreSQL 16
            WHEN admin_option THEN ' WITH ADMIN OPTION' ELSE '' END
        FROM roles JOIN pg_auth_members m ON member = roles.oid, to_jsonb(m) j
      UNION ALL SELECT rolname, 3, format('ALTER ROLE %I SET %I TO ', rolname, split_part(s, '=', 1))
          || CASE WHEN s ~ '^(search_path|temp_tablespaces|.*_preload_libraries)='
              THEN regexp_replace(v, '^("")?$', quote_literal('')) -- Lists are stored in quoted form.
            WHEN v ~ '[[:cntrl:]]' -- A manifest must not contain these. JSON escapes them as E'' does.
              THEN format($$E'%s'$$, replace(substr(left(to_json(v)::text, -1), 2), $$'$$, $$''$$))
            ELSE quote_literal(v) END
        FROM roles, unnest(rolconfig) s, substr(s, strpos(s, '=') + 1) v
      ORDER BY 1, 2, 3
      """;

  private DumpedRoles() {}

  static Map<String, List<String>> read(Connection connection) throws SQLException {
    Map<String, List<String>> roles = new TreeMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(ROLES)) {
      while (row.next()) {
        if (row.getString(3).codePoints().anyMatch(Character::isISOControl)) {
          throw new SQLException( // A restore would refuse the manifest.
              "remove the control characters from the name or the settings of the role "
                  + row.getString(1).replaceAll("\\p{Cc}", "?"));
        }
        roles.computeIfAbsent(row.getString(1), role -> new ArrayList<>()).add(row.getString(3));
      }
    }
    return roles;
  }

  /**
   * Creates missing roles, and gives existing ones the memberships, attributes and settings that
   * they had. {@code refused} receives the statements that this connection's user must not execute.
   * Existing roles never become superusers.
   */
  static Set<String> create(
      Connection connection, Map<String, List<String>> roles, Consumer<String> refused)
      throws SQLException {
    Map<String, List<String>> missing = new TreeMap<>(roles);
    Map<String, List<String>> existing = new TreeMap<>();
    try (Statement statement = connection.createStatement()) {
      try (ResultSet row = statement.executeQuery("SELECT rolname, rolsuper FROM pg_roles")) {
        while (row.next()) {
          List<String> found = missing.remove(row.getString(1));
          if (found != null && !row.getBoolean(2)) { // Superusers lack nothing.
            existing.put(row.getString(1), found);
          }
        }
      }
      connection.setAutoCommit(false);
      for (List<String> role : missing.values()) { // The GRANTs below need all roles to exist.
        statement.execute(role.getFirst());
      }
      for (List<String> role : missing.values()) {
        for (String sql : role.subList(1, role.size())) {
          statement.execute(sql);
        }
      }
      connection.commit();
      connection.setAutoCommit(true);
      for (List<String> role : existing.values()) {
        for (String create : role) {
          String sql = create.replaceFirst("^CREATE ROLE", "ALTER ROLE");
          if (sql.matches("ALTER ROLE .* SUPERUSER\\b.*")) {
            refused.accept(sql);
            continue;
          }
          try {
            statement.execute(sql);
          } catch (SQLException e) {
            if (connection.isClosed()) {
              throw e;
            }
            refused.accept(sql);
          }
        }
      }
    }
    return missing.keySet();
  }
}
