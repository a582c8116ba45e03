package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.util.List;

/**
 * Checks that the user has recovered a server to a backup's WAL position, and not used it since.
 */
final class RecoveryCheck {

  /** The last line of a timeline's history names its parent, and where the recovery stopped. */
  private static final String WAS_RECOVERED =
      """
      system_identifier = %s AND stop[1] = '%s' AND stop[2]::pg_lsn = '%s'
      FROM pg_control_system(), left(pg_walfile_name(pg_current_wal_lsn()), 8) timeline,
        regexp_match(
          CASE WHEN timeline <> '00000001' THEN pg_read_file('pg_wal/' || timeline || '.history') END,
          $r$(\\d+)\\t\\S+\\tbefore LSN (\\S+)\\s*\\Z$r$) stop
      """;

  /** Whether writes were counted since this timeline began. A crash resets the statistics. */
  private static final String HAS_COUNTED =
      """
      current_setting('track_counts')::boolean AND modification + interval '1s' > CASE
        WHEN current_setting('server_version_num')::integer < 150000 THEN pg_postmaster_start_time()
        ELSE stats_reset END
      FROM pg_stat_archiver,
        pg_stat_file('pg_wal/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '.history')
      """;

  /** The rows written since the recovery. Replaying an outbox's events doesn't count as a use. */
  private static final String HAS_WRITES =
      """
      sum(pg_stat_get_tuples_inserted(oid) + pg_stat_get_tuples_updated(oid)
        + pg_stat_get_tuples_deleted(oid)) > 0
      FROM %s WHERE relkind = 'r' AND NOT ARRAY[%s]::oid[] && ARRAY[oid, pg_partition_root(oid)::oid]
      """;

  private RecoveryCheck() {}

  static void run(
      Session session,
      Manifest.WalPosition position,
      List<String> connectorTables,
      Findings findings)
      throws BackupException {
    String advice =
        ": recover its server with " + position.postgresql().strip().replace("\n", ", ");
    if (!session.is("has_function_privilege('pg_read_file(text)', 'EXECUTE')")) {
      findings.refuse(
          "doesn't let its role read where the recovery stopped: restore as a superuser");
    } else if (!session.is(
        WAS_RECOVERED.formatted(position.system(), position.timeline(), position.lsn()))) {
      findings.refuse("is not at the backup's position" + advice);
    } else if (session.is(HAS_WRITES.formatted(Sql.RELATIONS, String.join(", ", connectorTables)))
        || !session.is(HAS_COUNTED)) {
      findings.refuse("may have been changed since its recovery" + advice);
    }
  }
}
