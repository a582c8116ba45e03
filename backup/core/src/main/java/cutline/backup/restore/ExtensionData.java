package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.Session;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that existing extensions can take the rows that a dump has for them, such as a user's own
 * coordinate systems in PostGIS.
 */
record ExtensionData(Session target, Selection selection, Findings findings) {

  /** An extension declares which of its rows are the user's. */
  private static final String USERS_ROWS =
      """
      SELECT format('EXISTS (SELECT FROM %%s %%s)', relation::regclass, condition)
      FROM pg_extension, unnest(extconfig, extcondition) u (relation, condition)
      WHERE relation = %s::oid AND has_table_privilege(relation, 'SELECT')
        AND has_schema_privilege((SELECT relnamespace FROM pg_class WHERE oid = relation), 'USAGE')
      """;

  void check(Inventory saved, Inventory present) throws BackupException {
    Set<String> filled = selection.filledExtensionTables();
    Map<String, DatabaseObject> twins = present.byName();
    for (DatabaseObject object : saved.withParts(each -> each.is("extension"))) {
      DatabaseObject twin = twins.get(object.name());
      if (twin == null || !(twin.is("table") || twin.is("sequence"))) {
        continue;
      }
      Optional<String> obstacle = obstacle(twin);
      if (obstacle.isPresent()) {
        if (filled.contains(object.key()) || !Collections.disjoint(filled, object.partOf())) {
          findings.refuse(obstacle.get() + ", or list that table in \"exclude\"");
        }
        selection.leaveOut(saved.withParts(object::equals));
      }
    }
  }

  private Optional<String> obstacle(DatabaseObject relation) throws BackupException {
    if (relation.is("table")
        && target.is(target.findText(USERS_ROWS.formatted(relation.oid())).orElse("false"))) {
      return Optional.of(
          "already has rows of its own in %s: delete them".formatted(relation.identity()));
    }
    String privilege = relation.is("table") ? "INSERT" : "UPDATE";
    if (!target.is("has_table_privilege(%s::oid, '%s')".formatted(relation.oid(), privilege))) {
      return Optional.of(
          "doesn't let its role restore the data in %1$s: run GRANT %2$s ON %1$s TO %3$s"
              .formatted(relation.identity(), privilege, target.quotedRole()));
    }
    return Optional.empty();
  }
}
