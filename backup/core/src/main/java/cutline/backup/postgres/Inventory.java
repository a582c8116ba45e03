package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.Exclusions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.json.JsonMapper;

/**
 * The objects in a database, apart from the built-in ones. A backup saves this beside the dump, so
 * that a restore can compare the dump with its target without reading any SQL.
 */
public record Inventory(List<DatabaseObject> objects) {

  private static final String QUERY = Sql.resource("inventory.sql");

  public static Inventory read(Session session) throws BackupException {
    return new Inventory(session.rows(QUERY).stream().map(Inventory::object).toList());
  }

  private static DatabaseObject object(Row row) {
    return new DatabaseObject(
        row.text("key"),
        row.text("type"),
        row.text("identity"),
        row.findText("schema").orElse(null),
        row.findText("relation").orElse(null),
        keys(row, "part_of"),
        keys(row, "uses"),
        row.findText("definition").orElse(null),
        row.is("owned"),
        List.of(JsonMapper.shared().readValue(row.text("traits"), String[].class)));
  }

  private static List<String> keys(Row row, String column) {
    return row.findText(column).map(keys -> List.of(keys.split(",", -1))).orElse(List.of());
  }

  /** Returns the chosen objects, their parts, and the parts of those. */
  public Set<DatabaseObject> withParts(Predicate<DatabaseObject> isChosen) {
    Map<String, List<DatabaseObject>> parts = new HashMap<>();
    for (DatabaseObject part : objects) {
      part.partOf()
          .forEach(whole -> parts.computeIfAbsent(whole, _ -> new ArrayList<>()).add(part));
    }
    Set<DatabaseObject> found = new LinkedHashSet<>();
    Queue<DatabaseObject> pending = new ArrayDeque<>(objects.stream().filter(isChosen).toList());
    while (!pending.isEmpty()) {
      DatabaseObject next = pending.remove();
      if (found.add(next)) {
        pending.addAll(parts.getOrDefault(next.key(), List.of()));
      }
    }
    return found;
  }

  public Set<DatabaseObject> excluded(Exclusions excluded) {
    return withParts(object -> object.isNamedIn(excluded));
  }

  /** Returns the extensions, with everything that belongs to them. */
  public Set<DatabaseObject> ofExtensions() {
    return withParts(object -> object.is("extension"));
  }

  /** Returns the tables that are neither excluded nor part of an extension. */
  public List<DatabaseObject> tables(Exclusions excluded) {
    Set<DatabaseObject> others =
        withParts(object -> object.isNamedIn(excluded) || object.is("extension"));
    return objects.stream()
        .filter(object -> object.is("table") && !others.contains(object))
        .toList();
  }

  public Map<String, DatabaseObject> byName() {
    Map<String, DatabaseObject> byName = new HashMap<>();
    objects.forEach(object -> byName.put(object.name(), object));
    return byName;
  }

  /** Returns the object that stands for the database itself. */
  public DatabaseObject database() {
    return objects.stream().filter(object -> object.is("database")).findFirst().orElseThrow();
  }
}
