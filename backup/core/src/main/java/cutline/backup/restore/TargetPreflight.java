package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.DumpOptions.Risk;
import cutline.backup.model.Exclusions;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.postgres.TextRules;
import cutline.backup.text.Words;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.postgresql.PGConnection;

/**
 * Reads a target's catalog to find reasons against loading a dump. It doesn't predict everything
 * that {@code pg_restore} may reject.
 */
record TargetPreflight(Session target, Selection selection, Findings findings) {

  /** The load creates every object as the restoring role, so only that role's defaults matter. */
  private static final String DEFAULT_PRIVILEGES =
      """
      SELECT DISTINCT nspname AS schema FROM pg_default_acl
        LEFT JOIN pg_namespace n ON n.oid = defaclnamespace
      WHERE pg_get_userbyid(defaclrole) = current_user
      """;

  /** Only an administrator is advised to join a role, and never one that leads to a superuser. */
  private static final String OWNER =
      """
      SELECT me.rolsuper OR coalesce(pg_has_role(owner.oid, 'USAGE'), me.rolcreaterole) AS is_usable,
        me.rolcreaterole AND NOT EXISTS (SELECT FROM pg_roles
          WHERE rolsuper AND pg_has_role(owner.oid, oid, 'MEMBER')) AS may_join
      FROM pg_roles me LEFT JOIN pg_roles owner ON owner.rolname = %s WHERE me.rolname = current_user
      """;

  /** Prefers a column of fixed length, because a whole row may not fit into memory. */
  private static final String SHORT_COLUMN =
      """
      SELECT format('(%%I)', attname) FROM pg_attribute
      WHERE attrelid = %d AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attlen < 0
      """;

  /** For a table that we can't read. A failed load leaves only dead rows. */
  private static final String LOOKS_EMPTY =
      """
      pg_relation_size(id) = 0 OR (pg_stat_get_live_tuples(id) = 0 AND pg_stat_get_dead_tuples(id) > 0)
      FROM CAST(%d AS oid) id
      """;

  private static final String NO_PRIVILEGE = "42501";

  void checkCreation(DatabaseDefinition definition) throws BackupException {
    if (!target.is("rolsuper OR rolcreatedb FROM pg_roles WHERE rolname = current_user")) {
      findings.refuse(
          "doesn't exist, and its role can't create it: have an administrator run "
              + definition.creation());
    }
  }

  /** Throws at once if the database has tables, because it may be in use. */
  void checkEmpty(Inventory present, Exclusions excluded) throws BackupException {
    List<String> tables = present.tables(excluded).stream().map(DatabaseObject::identity).toList();
    if (!tables.isEmpty()) {
      throw target
          .database()
          .refused(
              "is not empty (it has %s): if an interrupted restore has left it partly loaded, drop the database. Otherwise, rename it, or restore to another database. If these tables are your provider's, list them in \"exclude\". If you have finished loading this backup's dump yourself, %s"
                  .formatted(Words.some(tables), findings.uncheckedAdvice()));
    }
    // pg_restore would write into an existing large object that has the same oid.
    if (selection.contents().hasLargeObjects()
        && target.is("EXISTS (SELECT FROM pg_largeobject_metadata)")) {
      findings.refuse(
          "has large objects, which the backup's could overwrite: restore to another database");
    }
    if (!findings.isUnchecked()) {
      for (String conflict : selection.keepExisting(present)) {
        findings.refuse(
            "already has %s: drop it. Or, to load the dump yourself, %s"
                .formatted(conflict, findings.uncheckedAdvice()));
      }
    }
    for (Row row : target.rows(DEFAULT_PRIVILEGES)) {
      Optional<String> schema = row.findText("schema");
      if (schema.filter(excluded::hasSchema).isEmpty()) {
        findings.refuseUnless(
            Risk.PRIVILEGES,
            "has default privileges in %s, which change who may use the restored objects"
                .formatted(schema.map("schema "::concat).orElse("all schemas")),
            "undo them with ALTER DEFAULT PRIVILEGES (psql lists them with \\ddp)");
      }
    }
  }

  /** With another locale, a unique index on {@code lower(name)} may admit duplicates. */
  void checkLocale(Manifest.Dump saved) throws BackupException {
    TextRules present = TextRules.read(target);
    if (!present.encoding().equals(saved.encoding()) || !present.hasLocale(saved.locale())) {
      findings.refuseUnless(
          Risk.LOCALE,
          "has another locale or encoding (%s %s), which changes how text is sorted and what counts as a duplicate"
              .formatted(present.encoding(), present.locale()),
          "create it with TEMPLATE template0 ENCODING '%s' %s"
              .formatted(saved.encoding(), saved.locale()));
    }
  }

  void checkCurrency(Manifest.Dump saved, DatabaseDefinition definition) throws BackupException {
    Integer before = saved.moneyDecimals();
    if (before != null && before != definition.moneyDecimals(target)) {
      findings.refuse(
          "stores money with %s, but its currency here has %d, so every amount would change: set lc_monetary as on the old server"
              .formatted(Words.count(before, "decimal"), definition.moneyDecimals(target)));
    }
  }

  void checkExtensions() throws BackupException {
    List<String> available = target.texts("SELECT quote_ident(name) FROM pg_available_extensions");
    for (DatabaseObject object : selection.objects()) {
      if (object.is("extension") && !available.contains(object.identity())) {
        findings.refuse(
            "needs the %s: install it on the server. Or, to load the dump yourself, %s"
                .formatted(object.name(), findings.uncheckedAdvice()));
      }
    }
  }

  /** Otherwise, tables and {@code SECURITY DEFINER} functions would stay the restoring role's. */
  void checkOwners(Set<String> roles) throws BackupException {
    Contents owned = selection.contents().filter(each -> each.is("TABLE") || each.is("FUNCTION"));
    for (String role : roles.stream().filter(owned::hasOwner).toList()) {
      Row owner = target.row(OWNER.formatted(Sql.literal(role)));
      if (!owner.is("is_usable")) {
        findings.refuse(
            "has objects of the role %s, which the restoring role isn't a member of: %s. Or %s, and load the dump with pg_restore --no-owner --no-acl"
                .formatted(
                    role,
                    owner.is("may_join")
                        ? "run GRANT %s TO %s".formatted(Sql.identifier(role), target.quotedRole())
                        : "restore as that role, or list a provider's schemas in \"exclude\"",
                    findings.uncheckedAdvice()));
      }
    }
  }

  /**
   * Returns whether the user has started to load the dump, and refuses a load that is plainly
   * unfinished. A table is loaded in one statement, so it has all its rows or none.
   */
  boolean isLoadedByHand(Inventory present) throws BackupException, IOException {
    Map<String, DatabaseObject> twins = present.byName();
    List<String> tables =
        selection.objects().stream()
            .filter(each -> each.is("table"))
            .map(DatabaseObject::name)
            .toList();
    List<String> lacking = new ArrayList<>(tables);
    lacking.removeAll(twins.keySet());
    if (!tables.isEmpty() && lacking.equals(tables)) {
      return false;
    }
    for (DatabaseObject table : selection.filledTables()) {
      DatabaseObject twin = twins.get(table.name());
      if (twin != null && isEmpty(twin)) {
        lacking.add("the rows of " + table.name());
      }
    }
    if (!lacking.isEmpty()) {
      findings.refuse(
          "lacks %s: finish loading its dump. Only if you can do without those tables, list them in \"exclude\""
              .formatted(Words.some(lacking)));
    }
    return true;
  }

  /**
   * Reads the first row, because a failed load leaves dead ones. Planning a query would call the
   * functions in the table's indexes and policies with our privileges, but {@code COPY} has no
   * plan. Only its own session can abandon it.
   */
  private boolean isEmpty(DatabaseObject table) throws BackupException {
    String column = target.findText(SHORT_COLUMN.formatted(table.oid())).orElse("");
    String copy = "COPY %s %s TO STDOUT".formatted(table.identity(), column);
    try (Session session = Session.open(target.database())) {
      session.execute("SET row_security = off");
      PGConnection connection = session.connection().unwrap(PGConnection.class);
      return connection.getCopyAPI().copyOut(copy).readFromCopy() == null;
    } catch (SQLException e) {
      if (NO_PRIVILEGE.equals(e.getSQLState())) {
        return target.is(LOOKS_EMPTY.formatted(table.oid()));
      }
      throw Connections.failed(target.database(), e);
    }
  }
}
