package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.Exclusions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The reasons why a WAL position would be useless. Each continues "database x ...". */
record ArchiveRefusals(Session session) {

  static List<String> of(Session session, Exclusions excluded) throws BackupException {
    var rules = new ArchiveRefusals(session);
    List<String> reasons = new ArrayList<>();
    if (!excluded.schemas().isEmpty() || !excluded.tables().isEmpty()) {
      reasons.add("is recovered as a whole with --method lsn: remove its \"exclude\"");
    }
    if (!rules.archives()) {
      reasons.add(
          "doesn't archive its WAL, which --method lsn needs: set archive_mode and archive_command");
    }
    rules.failingArchiver().ifPresent(reasons::add);
    rules.noPrivilegeToSwitch().ifPresent(reasons::add);
    return reasons;
  }

  private boolean archives() throws BackupException {
    return session.is(
        """
        current_setting('archive_mode') <> 'off'
          AND concat(current_setting('archive_command'), current_setting('archive_library', true)) <> ''
        """);
  }

  private Optional<String> failingArchiver() throws BackupException {
    String query =
        """
        SELECT last_failed_wal FROM pg_stat_archiver
        WHERE last_failed_time > coalesce(last_archived_time, '-infinity')
        """;
    return session.findText(query).map("fails to archive %s: check archive_command"::formatted);
  }

  private Optional<String> noPrivilegeToSwitch() throws BackupException {
    String query =
        """
        SELECT quote_ident(current_user) WHERE NOT has_function_privilege('pg_switch_wal()', 'EXECUTE')
        """;
    return session
        .findText(query)
        .map(role ->
            "doesn't let its role finish a WAL segment: run GRANT EXECUTE ON FUNCTION pg_switch_wal TO "
                + role);
  }
}
