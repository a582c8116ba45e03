package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Fills the materialized views. A view that reads another server is left to the user, because that
 * server may be down, not restored yet, or in production while this is only a trial.
 */
record Refreshes(Selection selection, Findings findings) {

  /** The materialized views that use a foreign table or dblink, directly or not. */
  private static final String REMOTE =
      """
      WITH RECURSIVE uses (catalog, id, used_catalog, used) AS MATERIALIZED (
        SELECT 'pg_class'::regclass::oid, ev_class, refclassid, refobjid
          FROM pg_depend JOIN pg_rewrite r ON (r.tableoid, r.oid) = (classid, objid) WHERE ev_type = '1'
        UNION SELECT classid, objid, refclassid, refobjid FROM pg_depend
          WHERE classid = 'pg_proc'::regclass AND deptype = 'n'
        UNION SELECT 'pg_class'::regclass, inhparent, 'pg_class'::regclass, inhrelid FROM pg_inherits
      ), remote (catalog, id) AS (
        SELECT tableoid, oid FROM pg_class WHERE relkind = 'f'
        UNION SELECT tableoid, oid FROM pg_proc WHERE probin = '$libdir/dblink'
        UNION SELECT u.catalog, u.id FROM uses u JOIN remote r ON (r.catalog, r.id) = (used_catalog, used)
      )
      SELECT type || ' ' || identity FROM remote, pg_identify_object(catalog, id, 0)
      WHERE type = 'materialized view'
      """;

  /**
   * No catalog shows what a function's text reads. This setting, from August 2024, makes the server
   * reject a foreign table there.
   */
  private static final String RESTRICTION = "restrict_nonsystem_relation_kind";

  private static final String RESTRICTED = "access to non-system foreign table is restricted";

  private static final String UNPOPULATED =
      """
      SELECT type || ' ' || identity FROM pg_class, pg_identify_object(tableoid, oid, 0)
      WHERE NOT relispopulated
      """;

  /**
   * Returns the errors, except those from the views that are left to the user. {@code pgRestore}
   * connects to the target.
   */
  List<String> run(PgRestore pgRestore, int jobs)
      throws BackupException, IOException, InterruptedException {
    Database target = pgRestore.tool().database();
    Set<String> remote;
    try (Session session = Session.open(target)) {
      remote = Set.copyOf(session.texts(REMOTE));
      if (session.is("current_setting('%s', true) IS NOT NULL".formatted(RESTRICTION))) {
        target = target.withFinalOptions("-c %s=foreign-table".formatted(RESTRICTION));
      }
    }
    Contents local =
        selection.contents().refreshes().filter(entry -> !remote.contains(selection.name(entry)));
    List<String> errors =
        new ArrayList<>(
            new PgRestore(new PostgresTool(target, pgRestore.tool().version()), pgRestore.dump())
                .load(local, jobs, findings));
    if (errors.removeIf(error -> error.contains(RESTRICTED)) || !remote.isEmpty()) {
      errors.removeIf(error ->
          error.contains("has not been populated") || error.contains("errors ignored on restore"));
    }
    return errors;
  }

  /** Names the views that were populated in the saved database, but aren't in this one. */
  void noteUnpopulated(Session session) throws BackupException {
    Set<String> unpopulated = Set.copyOf(session.texts(UNPOPULATED));
    List<String> commands =
        selection.contents().refreshes().entries().stream()
            .map(selection::name)
            .filter(unpopulated::contains)
            .map(name -> name.replaceFirst("materialized view", "REFRESH MATERIALIZED VIEW") + ";")
            .toList();
    if (!commands.isEmpty()) {
      findings.note(
          "has materialized views that can't be read yet, because they need another server, or their refresh has failed. Once what they need is there, run: "
              + String.join(" ", commands));
    }
  }
}
