package cutline.backup.restore;

import cutline.backup.debezium.ConnectorTables;
import cutline.backup.model.BackupException;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.util.List;

/**
 * Lets a repeated restore recognize a database that it has finished, and that nobody has used
 * since.
 *
 * <p>The mark is a comment on the array type that PostgreSQL creates with each table. An ordinary
 * role can write it in the load's transaction, and neither applications nor later dumps see it.
 *
 * @param restore names the backup, and what was chosen from it
 * @param relations the relations that are restored, as in {@link Scope#relations}
 * @param connectorTables the tables whose writes don't mean that the database was used
 */
record RestoreMark(String restore, String relations, ConnectorTables connectorTables) {

  enum State {
    MISSING,
    INTACT,
    OUTDATED
  }

  /** The rows written since the server's last recovery, including those of this transaction. */
  private static final String WRITES =
      """
      (SELECT coalesce(sum(
          pg_stat_get_tuples_inserted(oid) + pg_stat_get_xact_tuples_inserted(oid)
          + pg_stat_get_tuples_updated(oid) + pg_stat_get_xact_tuples_updated(oid)
          + pg_stat_get_tuples_deleted(oid) + pg_stat_get_xact_tuples_deleted(oid)), 0)
        FROM %s WHERE relkind = 'r'
          AND NOT ARRAY[%s]::oid[] && ARRAY[oid, pg_partition_root(oid)::oid])
      """;

  /** Changes with every write, truncation or new column. Without statistics, it never repeats. */
  private static final String FINGERPRINT =
      """
      encode(sha256(textsend(concat(%s,
        CASE WHEN NOT current_setting('track_counts')::boolean THEN random() END,
        ARRAY(SELECT query_to_xml('SELECT count(*) FROM ' || outbox::regclass, true, true, '')
          FROM unnest(ARRAY[%s]::oid[]) outbox),
        (SELECT count(*) FROM pg_largeobject_metadata),
        ARRAY(SELECT pg_sequence_last_value(oid) FROM %3$s
          WHERE relkind = 'S' AND has_table_privilege(oid, 'SELECT') ORDER BY oid),
        ARRAY(SELECT (relname, relfilenode, relrowsecurity, attname)::text
          FROM %s JOIN pg_attribute ON attrelid = c.oid
          WHERE relkind = 'r' ORDER BY c.oid, attnum)))), 'hex')
      """;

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
      """
      SELECT description = %s AS is_intact FROM pg_description
      WHERE classoid = 'pg_type'::regclass AND starts_with(description, %s)
      """;

  /** Leaves out the outboxes, because replaying their events counts as writing. */
  static String writes(String relations, ConnectorTables connectorTables) {
    return WRITES.formatted(relations, String.join(", ", connectorTables.all()));
  }

  /** Returns SQL that writes the mark, and that is safe after a dump has changed the settings. */
  String sql() {
    return "SET client_encoding = UTF8; SET search_path = pg_catalog, pg_temp;\nDO %s;\n"
        .formatted(Sql.literal(WRITE.formatted(relations, text())));
  }

  State read(Session session) throws BackupException {
    List<Row> marks = session.rows(READ.formatted(text(), Sql.literal(restore)));
    if (marks.isEmpty()) {
      return State.MISSING;
    }
    return marks.stream().anyMatch(mark -> mark.is("is_intact")) ? State.INTACT : State.OUTDATED;
  }

  private String text() {
    String fingerprint =
        FINGERPRINT.formatted(
            writes(relations, connectorTables),
            String.join(", ", connectorTables.outboxes()),
            relations);
    return "(%s || %s)".formatted(Sql.literal(restore + " Fingerprint: "), fingerprint);
  }
}
