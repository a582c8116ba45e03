package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;

/**
 * Says how far a restore has come. A database is first marked as loaded, so that a run that
 * continues the restore can keep it, if its rows are still the backup's. Once the whole restore has
 * succeeded, it is marked as finished, and no later run may keep it.
 *
 * <p>The mark is a comment on the array type that PostgreSQL creates with each table. An ordinary
 * role can write it, and neither applications nor later dumps see it.
 *
 * @param database its name in the backup
 * @param backup the backup's id
 */
record RestoreMark(String database, String backup) {

  /**
   * Marks several tables, because a migration may replace some. It chooses the oldest, so that the
   * second mark replaces the first.
   */
  private static final String WRITE =
      """
      DECLARE
        marked regtype;
      BEGIN
        IF current_setting('is_superuser')::boolean THEN
          SET LOCAL session_replication_role = replica; -- Don't fire the restored event triggers.
        END IF;
        FOR marked IN SELECT typarray FROM %s JOIN pg_type t ON t.oid = reltype
          WHERE typarray <> 0 AND pg_has_role(typowner, 'USAGE')
          ORDER BY relkind NOT IN ('r', 'p'), relispartition, typarray LIMIT 10
        LOOP
          EXECUTE format('COMMENT ON TYPE %%s IS %%L', marked, %s);
        END LOOP;
      END
      """;

  private static final String READ =
      "true FROM pg_type t JOIN pg_description ON (classoid, objoid) = (t.tableoid, typarray) WHERE ";

  void writeLoaded(Session session, Exclusions excluded) throws BackupException {
    write(session, excluded, loaded(excluded));
  }

  void writeFinished(Session session, Exclusions excluded) throws BackupException {
    write(session, excluded, finished());
  }

  private static void write(Session session, Exclusions excluded, String text)
      throws BackupException {
    session.execute(
        "DO " + Sql.literal(WRITE.formatted(Scope.read(session, excluded).relations(), text)));
  }

  /** Returns whether the session's role owns a table to put the mark on, if there is any table. */
  static boolean canBeWritten(Session session, Exclusions excluded) throws BackupException {
    return session.is(
        "bool_or(pg_has_role(typowner, 'USAGE')) IS NOT FALSE FROM %s JOIN pg_type t ON t.oid = reltype"
            .formatted(Scope.read(session, excluded).relations()));
  }

  boolean isLoaded(Session session, Exclusions excluded) throws BackupException {
    return session.is(READ + "description = " + loaded(excluded));
  }

  boolean isFinished(Session session) throws BackupException {
    return session.is(READ + "description = " + finished());
  }

  /** Returns whether a database was restored from another dump. */
  boolean isContradictedIn(Session session) throws BackupException {
    String other =
        "starts_with(description, 'Restored by Cutline ') AND strpos(description, %s) = 0";
    return session.is(
        READ + other.formatted(Sql.literal("from %s in backup %s,".formatted(database, backup))));
  }

  private String finished() {
    return Sql.literal(
        "Restored by Cutline from %s in backup %s, and finished.".formatted(database, backup));
  }

  private String loaded(Exclusions excluded) {
    return Sql.literal(
        "Restored by Cutline from %s in backup %s, without the schemas %s and the tables %s."
            .formatted(database, backup, excluded.schemas(), excluded.tables()));
  }
}
