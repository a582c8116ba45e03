package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;

/**
 * Says that a dump was once loaded without errors, so that a repeated restore can skip it. It says
 * nothing about what has happened to the database since.
 *
 * <p>The mark is a comment on the array type that PostgreSQL creates with each table. An ordinary
 * role can write it, and neither applications nor later dumps see it.
 *
 * @param database its name in the backup
 * @param backup the backup's id
 */
record RestoreMark(String database, String backup, Exclusions excluded) {

  private static final String WRITE =
      """
      DECLARE
        marked regtype := (SELECT max(typarray) FROM %s JOIN pg_type t ON t.oid = reltype
          WHERE typarray <> 0 AND pg_has_role(typowner, 'USAGE'));
      BEGIN
        IF current_setting('is_superuser')::boolean THEN
          SET LOCAL session_replication_role = replica; -- Don't fire the restored event triggers.
        END IF;
        IF marked IS NOT NULL THEN
          EXECUTE format('COMMENT ON TYPE %%s IS %%L', marked, %s);
        END IF;
      END
      """;

  private static final String READ =
      "true FROM pg_type t JOIN pg_description ON (classoid, objoid) = (t.tableoid, typarray) WHERE ";

  void write(Session session, Scope scope) throws BackupException {
    session.execute("DO " + Sql.literal(WRITE.formatted(scope.relations(), text())));
  }

  boolean isIn(Session session) throws BackupException {
    return session.is(READ + "description = " + text());
  }

  /** Returns whether a database was restored from another dump. */
  boolean isContradictedIn(Session session) throws BackupException {
    String other =
        "starts_with(description, 'Restored by Cutline ') AND strpos(description, %s) = 0";
    return session.is(
        READ + other.formatted(Sql.literal("from %s in backup %s,".formatted(database, backup))));
  }

  private String text() {
    return Sql.literal(
        "Restored by Cutline from %s in backup %s, without the schemas %s and the tables %s."
            .formatted(database, backup, excluded.schemas(), excluded.tables()));
  }
}
