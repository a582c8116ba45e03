package cutline.backup.postgres;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Exclusions;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Divides a database's objects into those that a backup covers and those that are excluded. */
public final class Scope {

  private final Inventory inventory;
  private final Exclusions declared;
  private final Set<DatabaseObject> excluded;

  public Scope(Inventory inventory, Exclusions declared) {
    this.inventory = inventory;
    this.declared = declared;
    excluded = inventory.excluded(declared);
  }

  /** Reads the inventory only if something may be excluded. */
  public static Scope read(Session session, Exclusions declared) throws BackupException {
    boolean isWhole = declared.schemas().isEmpty() && declared.tables().isEmpty();
    return new Scope(isWhole ? new Inventory(List.of()) : Inventory.read(session), declared);
  }

  /** Returns {@link Sql#RELATIONS} without those that are excluded. */
  public String relations() {
    String oids =
        excluded.stream()
            .filter(object -> object.relation() != null)
            .map(object -> Long.toString(object.oid()))
            .collect(joining(","));
    return "(SELECT * FROM %s WHERE oid <> ALL ('{%s}')) c".formatted(Sql.RELATIONS, oids);
  }

  public Set<String> excludedKeys() {
    return excluded.stream().map(DatabaseObject::key).collect(toSet());
  }

  public List<DatabaseObject> excludedSchemas() {
    return excluded.stream().filter(object -> object.is("schema")).toList();
  }

  /** Returns the tables, views and sequences that are excluded, although their schemas aren't. */
  public List<DatabaseObject> excludedRelations() {
    return excluded.stream()
        .filter(object ->
            object.relation() != null
                && object.schema() != null
                && !declared.hasSchema(object.schema()))
        .toList();
  }

  /** Returns the {@link #excludedRelations} that no extension defines. */
  public List<DatabaseObject> undefinedRelations() {
    Set<DatabaseObject> ofExtensions = inventory.ofExtensions();
    return excludedRelations().stream().filter(object -> !ofExtensions.contains(object)).toList();
  }

  /** Returns the covered objects that can't be restored without an excluded schema or relation. */
  public List<String> usersOf(DatabaseObject needed) {
    Set<String> keys =
        inventory
            .withParts(object ->
                object.equals(needed)
                    || (needed.is("schema") && Objects.equals(object.schema(), needed.schema())))
            .stream()
            .map(DatabaseObject::key)
            .collect(toSet());
    return inventory.objects().stream()
        .filter(
            object -> object.uses().stream().anyMatch(keys::contains) && !excluded.contains(object))
        .map(object -> object.name().replaceFirst("^rule \"_RETURN\" on", "view"))
        .toList();
  }

  /** Names the excluded schemas and tables, for a summary. Partitions count as tables. */
  public List<String> describeExcluded(Database database) {
    List<String> names = new ArrayList<>();
    for (DatabaseObject schema : excludedSchemas()) {
      List<String> users = usersOf(schema);
      String need =
          users.isEmpty() ? "" : " (a restore needs it for %s)".formatted(Words.some(users));
      names.add(schema.name() + " in " + database.name() + need);
    }
    excludedRelations().stream()
        .filter(relation -> relation.isNamedIn(declared) || relation.is("table"))
        .forEach(relation -> names.add(relation.name() + " in " + database.name()));
    return names;
  }
}
