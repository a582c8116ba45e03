package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.text.Words;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Gives the planner statistics on the restored tables. The data is complete even if this fails. */
final class Analysis {

  private static final int MAX_REASON_LENGTH = 500;

  /** {@code ANALYZE} descends into partitions, and would connect to the servers of foreign ones. */
  private static final String STATEMENTS =
      """
      WITH RECURSIVE remote AS (
        SELECT ftrelid AS id FROM pg_foreign_table
        UNION SELECT inhparent FROM pg_inherits JOIN remote ON id = inhrelid)
      SELECT format('ANALYZE %%s;', oid::regclass) FROM %s
      WHERE relkind IN ('r', 'p', 'm') AND oid NOT IN (TABLE remote)
        AND (NOT relispartition OR pg_partition_root(oid) IN (TABLE remote))
      """;

  private Analysis() {}

  static void run(Session session, Scope scope, @Nullable String searchPath, Findings findings)
      throws BackupException, IOException, InterruptedException {
    String script =
        "SELECT pg_catalog.set_config('search_path', %s, false); SET client_min_messages = error;\n"
                .formatted(Sql.literal(requireNonNullElse(searchPath, "")))
            + String.join("\n", session.texts(STATEMENTS.formatted(scope.relations())));
    String errors =
        new PostgresTool(session.database(), session.version())
            .runPsql(out -> out.write(script.getBytes(UTF_8)), "--echo-errors");
    if (errors.contains("ANALYZE")) {
      findings.note(
          "lacks some statistics: "
              + Words.shortened(errors.strip().replaceAll("\\s+", " "), MAX_REASON_LENGTH));
    }
  }
}
