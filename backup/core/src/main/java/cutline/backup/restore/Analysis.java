package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.List;

/** Gives the planner statistics on the restored tables. The data is complete even if this fails. */
final class Analysis {

  /** {@code ANALYZE} descends into partitions, and would connect to the servers of foreign ones. */
  private static final String STATEMENTS =
      """
      WITH RECURSIVE remote AS (
        SELECT ftrelid AS id FROM pg_foreign_table
        UNION SELECT inhparent FROM pg_inherits JOIN remote ON id = inhrelid)
      SELECT format('ANALYZE %%s', oid::regclass) FROM %s
      WHERE relkind IN ('r', 'p', 'm') AND oid NOT IN (TABLE remote)
        AND (NOT relispartition OR pg_partition_root(oid) IN (TABLE remote))
      """;

  private Analysis() {}

  static void run(Session session, Scope scope, Findings findings) throws BackupException {
    session.removeTimeout();
    List<String> failures = new ArrayList<>();
    for (String sql : session.texts(STATEMENTS.formatted(scope.relations()))) {
      try {
        session.execute(sql);
      } catch (BackupException e) {
        session.execute("SELECT"); // Throws if the connection was lost.
        failures.add("%s (%s)".formatted(sql, e.getMessage()));
      }
    }
    if (!failures.isEmpty()) {
      findings.note("lacks some statistics, because these have failed: " + Words.some(failures));
    }
  }
}
