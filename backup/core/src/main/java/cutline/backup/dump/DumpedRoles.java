package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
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
public final class DumpedRoles {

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
          CASE WHEN rolbypassrls THEN ' BYPASSRLS' END, CASE WHEN NOT rolinherit THEN ' NOINHERIT' END) AS sql
        FROM roles
      UNION ALL SELECT rolname, 2, format('GRANT %I TO %I', pg_get_userbyid(roleid), rolname)
          || CASE WHEN j->>'set_option' IS NOT NULL THEN format(' WITH ADMIN %s, INHERIT %s, SET %s',
              j->>'admin_option', j->>'inherit_option', j->>'set_option') -- since PostgreSQL 16
            WHEN admin_option THEN ' WITH ADMIN OPTION' ELSE '' END
        FROM roles JOIN pg_auth_members m ON member = roles.oid, to_jsonb(m) j
      UNION ALL SELECT rolname, 3, format('ALTER ROLE %I SET %I TO ', rolname, split_part(s, '=', 1))
          || CASE WHEN s ~ '^(search_path|temp_tablespaces|.*_preload_libraries)='
              THEN regexp_replace(v, '^("")?$', quote_literal('')) -- Lists are stored in quoted form.
            WHEN v ~ '[[:cntrl:]]' -- JSON escapes these as E'' does.
              THEN format($$E'%s'$$, replace(substr(left(to_json(v)::text, -1), 2), $$'$$, $$''$$))
            ELSE quote_literal(v) END
        FROM roles, unnest(rolconfig) s, substr(s, strpos(s, '=') + 1) v
      ORDER BY 1, 2, 3
      """;

  private DumpedRoles() {}

  public static Map<String, List<String>> read(Session session) throws BackupException {
    Map<String, List<String>> roles = new TreeMap<>();
    for (Row row : session.rows(ROLES)) {
      roles.computeIfAbsent(row.text("rolname"), _ -> new ArrayList<>()).add(row.text("sql"));
    }
    return roles;
  }

  /**
   * Creates the roles that the server lacks, and returns their names. Call this in a transaction.
   */
  public static Set<String> createMissing(Session server, Map<String, List<String>> roles)
      throws BackupException {
    Map<String, List<String>> missing = new TreeMap<>(roles);
    server.texts("SELECT rolname FROM pg_roles").forEach(missing::remove);
    try {
      for (List<String> role : missing.values()) { // The GRANTs below need all roles to exist.
        server.execute(role.getFirst());
      }
      for (List<String> role : missing.values()) {
        server.execute(String.join(";", role.subList(1, role.size())));
      }
    } catch (BackupException e) {
      throw e.kind() != Kind.REFUSED
          ? e
          : server
              .database()
              .refused(
                  "needs the roles %s: create them first, or restore as a superuser"
                      .formatted(String.join(", ", missing.keySet())));
    }
    return missing.keySet();
  }

  /**
   * Creates missing roles, and gives existing ones the memberships, attributes and settings that
   * they had. Existing roles never become superusers.
   */
  public static void restore(
      Session server, Map<String, List<String>> roles, Consumer<String> progress)
      throws BackupException {
    List<String> existing = server.texts("SELECT rolname FROM pg_roles WHERE NOT rolsuper");
    server.execute("BEGIN");
    Set<String> created = createMissing(server, roles);
    server.execute("COMMIT");
    if (!created.isEmpty()) {
      progress.accept(
          "Created these roles for %s, without passwords: %s."
              .formatted(server.database(), String.join(", ", created)));
    }
    for (String role : existing) {
      for (String create : roles.getOrDefault(role, List.of())) {
        String sql = create.replaceFirst("^CREATE ROLE", "ALTER ROLE");
        if (sql.matches("ALTER ROLE .* SUPERUSER\\b.*") || !succeeds(server, sql)) {
          progress.accept(
              "To give an existing role what it had, run as a superuser: %s;".formatted(sql));
        }
      }
    }
  }

  private static boolean succeeds(Session server, String sql) throws BackupException {
    try {
      server.execute(sql);
      return true;
    } catch (BackupException e) {
      server.execute("SELECT"); // Throws if the connection was lost.
      return false;
    }
  }
}
