package cutline.backup.restore;

import cutline.backup.debezium.ConnectorTables;
import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;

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

  private RecoveryCheck() {}

  static void run(
      Session session,
      Manifest.WalPosition position,
      ConnectorTables connectorTables,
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
    } else if (session.is(RestoreMark.writes(Sql.RELATIONS, connectorTables) + " > 0")
        || !session.is(HAS_COUNTED)) {
      findings.refuse("may have been changed since its recovery" + advice);
    }
  }
}
