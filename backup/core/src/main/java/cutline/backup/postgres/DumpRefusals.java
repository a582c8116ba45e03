package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.DumpOptions;
import cutline.backup.model.DumpOptions.Risk;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The reasons why a dump would fail, or couldn't be restored. Each continues "database x ...". */
record DumpRefusals(Session session, Scope scope, String role) {

  static List<String> of(Session session, DumpOptions options)
      throws BackupException, InterruptedException {
    PostgresTool tool = new PostgresTool(session.database(), session.version());
    tool.path("pg_dump");
    tool.path("pg_dumpall");
    var rules =
        new DumpRefusals(session, Scope.read(session, options.exclude()), session.quotedRole());
    List<String> reasons = new ArrayList<>(rules.neededExcludedTables());
    rules.unreadableTable().ifPresent(reasons::add);
    rules.hiddenRows().ifPresent(reasons::add);
    rules.unreadableLargeObjects().ifPresent(reasons::add);
    rules.ambiguousEncoding().ifPresent(reasons::add);
    if (!options.accept().contains(Risk.TRANSACTION_IDS)) {
      rules.storedTransactionIds().ifPresent(reasons::add);
    }
    return reasons;
  }

  private List<String> neededExcludedTables() {
    List<String> reasons = new ArrayList<>();
    for (DatabaseObject table : scope.undefinedRelations()) {
      List<String> users = scope.usersOf(table);
      if (!users.isEmpty()) {
        reasons.add(
            "needs %s to restore %s: leave out both or neither"
                .formatted(table.name(), Words.some(users)));
      }
    }
    return reasons;
  }

  private Optional<String> unreadableTable() throws BackupException {
    String query =
        """
        SELECT min(oid::regclass::text) FROM %s WHERE relkind IN ('r', 'p', 'S')
          AND NOT (has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE'))
        """;
    return session
        .findText(query.formatted(scope.relations()))
        .map(table ->
            "doesn't let its role read %s: run GRANT pg_read_all_data TO %s"
                .formatted(table, role));
  }

  private Optional<String> hiddenRows() throws BackupException {
    String query = "SELECT min(oid::regclass::text) FROM %s WHERE row_security_active(oid)";
    return session
        .findText(query.formatted(scope.relations()))
        .map(table ->
            "hides rows of %s from its role: run ALTER ROLE %s BYPASSRLS".formatted(table, role));
  }

  /** Don't suggest {@code lo_compat_privileges}: it lets a role overwrite and delete them, too. */
  private Optional<String> unreadableLargeObjects() throws BackupException {
    String query =
        "SELECT lomowner::regrole FROM %s LIMIT 1".formatted(Sql.UNREADABLE_LARGE_OBJECTS);
    String reason =
        """
        doesn't let its role read large objects (for future ones, see docs/backup/databases.md): \
        as %s, run this in psql: SELECT pg_catalog.concat('GRANT SELECT ON LARGE OBJECT ', oid, %s) \
        FROM pg_catalog.pg_largeobject_metadata WHERE pg_catalog.pg_has_role(lomowner, 'USAGE') \\gexec\
        """;
    return session
        .findText(query)
        .map(owner -> reason.formatted(owner, Sql.literal(" TO " + role)));
  }

  /**
   * All databases share the catalogs of roles and settings, so their text has no known encoding.
   */
  private Optional<String> ambiguousEncoding() throws BackupException {
    String query =
        """
        SELECT getdatabaseencoding() FROM pg_database d
        WHERE datname = current_database() AND getdatabaseencoding() <> 'UTF8'
          AND concat(datdba::regrole, datacl,
            ARRAY(SELECT DISTINCT refobjid::regrole FROM pg_shdepend WHERE dbid = d.oid),
            ARRAY(SELECT setconfig::text FROM pg_db_role_setting WHERE setdatabase = d.oid))
            ~ '[^[:ascii:]]'
        """;
    return session
        .findText(query)
        .map(
            "is in %s, so its roles and settings must be ASCII: rename them, or use --method lsn"
                ::formatted);
  }

  private Optional<String> storedTransactionIds() throws BackupException {
    String query =
        """
        SELECT min(c.oid::regclass || '.' || attname)
        FROM %s JOIN pg_attribute ON attrelid = c.oid
          LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
        WHERE relkind IN ('r', 'p') AND (atttypid IN %s OR adbin::text ~ concat(
          ':funcid (', 'txid_current'::regproc::oid, '|', 'pg_current_xact_id'::regproc::oid, ') '))
        """;
    return session
        .findText(query.formatted(scope.relations(), Sql.typesContaining("xid8")))
        .map(column ->
            "stores transaction ids in %s, which mean nothing in a restored dump. If a poller finds new rows by them, use --method lsn. Otherwise, %s"
                .formatted(column, Risk.TRANSACTION_IDS.advice()));
  }
}
