package cutline.backup.restore;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.BackupException;
import cutline.backup.model.DumpOptions.Difference;
import cutline.backup.model.Exclusions;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.postgres.Row;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.TextRules;
import cutline.backup.text.Words;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What an existing database must be like, beyond accepting the dump's entries. */
record TargetRules(Session target, Findings findings) {

  /** The load creates every object as the restoring role, so only that role's defaults matter. */
  private static final String DEFAULT_PRIVILEGES =
      """
      SELECT DISTINCT nspname AS schema FROM pg_default_acl
        LEFT JOIN pg_namespace n ON n.oid = defaclnamespace
      WHERE pg_get_userbyid(defaclrole) = current_user
      """;

  /** With other rules, a unique index on {@code lower(name)} may admit duplicates. */
  void checkText(Manifest.Dump saved) throws BackupException {
    TextRules present = TextRules.read(target);
    String remedy =
        "create it with TEMPLATE template0 ENCODING '%s' %s"
            .formatted(saved.encoding(), saved.locale());
    if (!present.encoding().equals(saved.encoding())) {
      findings.differ(
          Difference.ENCODING,
          "has the encoding %s instead of %s".formatted(present.encoding(), saved.encoding()),
          remedy);
    }
    if (!present.hasLocale(saved.locale())) {
      findings.differ(
          Difference.LOCALE,
          "has another locale (%s), which changes how text is sorted and what counts as a duplicate"
              .formatted(present.locale()),
          remedy);
    }
  }

  void checkDefaultPrivileges(Exclusions excluded) throws BackupException {
    for (Row row : target.rows(DEFAULT_PRIVILEGES)) {
      Optional<String> schema = row.findText("schema");
      if (schema.filter(excluded::hasSchema).isEmpty()) {
        findings.differ(
            Difference.PRIVILEGES,
            "has default privileges in %s, which change who may use the restored objects"
                .formatted(schema.map("schema "::concat).orElse("all schemas")),
            "undo them with ALTER DEFAULT PRIVILEGES (psql lists them with \\ddp)");
      }
    }
  }

  /**
   * Refuses all tables that aren't excluded. Throws if they seem to be the application's.
   *
   * @return what would have to be excluded, too; the other checks assume that it is
   */
  Exclusions checkEmpty(Inventory present, Inventory saved, Exclusions excluded)
      throws BackupException {
    List<DatabaseObject> tables = present.tables(excluded);
    Exclusions suggestion = covering(tables);
    if (tables.isEmpty()) {
      return suggestion;
    }
    String reason =
        "is not empty (it has %s): rename it, or restore to another database"
            .formatted(Words.some(tables.stream().map(DatabaseObject::identity).toList()));
    if (saved.tables(excluded.and(suggestion)).isEmpty()) {
      throw target
          .database()
          .refused(
              reason
                  + ". If you have just loaded this backup's dump into it, "
                  + Findings.add("loadedByHand", true));
    }
    Map<String, List<String>> json =
        new TreeMap<>(Map.of("schemas", suggestion.schemas(), "tables", suggestion.tables()));
    json.values().removeIf(List::isEmpty);
    findings.refuse(
        reason
            + ". If these tables are your provider's, and should stay as they are, without the backup's rows, "
            + Findings.add("exclude", json));
    return suggestion;
  }

  /** Providers share the schema public with the application, and keep the others to themselves. */
  private static Exclusions covering(List<DatabaseObject> tables) {
    Set<String> schemas = new TreeSet<>();
    Set<String> inPublic = new TreeSet<>();
    for (DatabaseObject table : tables) {
      if ("public".equals(table.schema())) {
        inPublic.add("public." + pattern(requireNonNull(table.relation())));
      } else {
        schemas.add(pattern(requireNonNull(table.schema())));
      }
    }
    return new Exclusions(List.copyOf(schemas), List.copyOf(inPublic), false);
  }

  private static String pattern(String name) {
    return name.matches("\\w+") ? name : Pattern.quote(name);
  }

  /**
   * Returns whether the user has started to load the dump, and refuses a load that lacks tables.
   */
  boolean isLoadedByHand(List<DatabaseObject> wanted, Inventory present) {
    Set<String> names = present.byName().keySet();
    List<DatabaseObject> lacking =
        wanted.stream().filter(object -> !names.contains(object.name())).toList();
    List<String> lackingTables = tableNames(lacking);
    if (!lackingTables.isEmpty() && lackingTables.equals(tableNames(wanted))) {
      return false;
    }
    if (!lackingTables.isEmpty()) {
      findings.refuse(
          "lacks %s: finish loading its dump, or list them in \"exclude\""
              .formatted(Words.some(lackingTables)));
    }
    findings.note("was loaded by hand, so Cutline hasn't checked its rows");
    return true;
  }

  private static List<String> tableNames(List<DatabaseObject> objects) {
    return objects.stream().filter(object -> object.is("table")).map(DatabaseObject::name).toList();
  }
}
