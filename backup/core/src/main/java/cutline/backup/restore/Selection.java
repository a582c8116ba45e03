package cutline.backup.restore;

import static java.util.stream.Collectors.toSet;

import cutline.backup.dump.DumpDirectory;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.restore.Contents.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses the entries of a dump that a restore loads. */
final class Selection {

  private final DumpDirectory dump;
  private final Map<String, DatabaseObject> objects = new HashMap<>();
  private final List<String> kept = new ArrayList<>();
  private Contents contents;

  Selection(DumpDirectory dump, Inventory saved, Contents all, Exclusions excluded)
      throws IOException {
    this.dump = dump;
    contents = all;
    saved.objects().stream()
        .filter(object -> !object.is("database"))
        .forEach(object -> objects.put(object.key(), object));
    Set<DatabaseObject> unwanted = saved.excluded(excluded);
    Set<String> keys = unwanted.stream().map(DatabaseObject::key).collect(toSet());
    // An extension's sequence has no entry on which its value could depend.
    Set<DatabaseObject> ofExtensions = saved.ofExtensions();
    List<String> values =
        unwanted.stream()
            .filter(object -> object.is("sequence") && ofExtensions.contains(object))
            .map(sequence -> "SEQUENCE SET %s %s".formatted(sequence.schema(), sequence.relation()))
            .toList();
    remove(entry -> keys.contains(entry.key()) || values.stream().anyMatch(entry::is));
    for (Entry entry : contents.filter(Entry::isTableData).entries()) {
      // Even an empty COPY needs the INSERT privilege, which few roles have on an extension's
      // table.
      if (ofExtensions.contains(objects.get(entry.key())) && !dump.hasRows(entry.id())) {
        remove(entry::equals);
      }
    }
  }

  Contents contents() {
    return contents;
  }

  /** Returns the objects that the load creates. */
  List<DatabaseObject> objects() {
    return contents.entries().stream()
        .filter(Entry::creates)
        .flatMap(entry -> Stream.ofNullable(objects.get(entry.key())))
        .toList();
  }

  /** Returns the tables that get rows. */
  List<DatabaseObject> filledTables() throws IOException {
    List<DatabaseObject> tables = new ArrayList<>();
    for (Entry entry : contents.filter(Entry::isTableData).entries()) {
      DatabaseObject table = objects.get(entry.key());
      if (table != null && dump.hasRows(entry.id())) {
        tables.add(table);
      }
    }
    return tables;
  }

  /** Returns those of the names that belong to tables whose rows are loaded. */
  List<String> tablesAmong(Set<String> names) {
    return contents.filter(Entry::isTableData).entries().stream()
        .map(this::name)
        .filter(names::contains)
        .toList();
  }

  /** Returns the entries that load rows, except into the tables with these names. */
  Contents rows(Set<String> skipped, boolean withLargeObjects) {
    return contents.filter(entry ->
        entry.isTableData()
            ? !skipped.contains(name(entry))
            : withLargeObjects && entry.is("BLOBS"));
  }

  /** Returns the name of the object that an entry creates or fills. */
  String name(Entry entry) {
    DatabaseObject object = objects.get(entry.key());
    return object == null ? entry.label() : object.name();
  }

  /** Returns the names of the objects that the target already has. */
  List<String> kept() {
    return kept;
  }

  /** Leaves out the objects that the target already has, and returns those that may differ. */
  List<String> keepExisting(Inventory target) {
    Map<String, DatabaseObject> present = target.byName();
    List<String> conflicts = new ArrayList<>();
    for (Entry entry : contents.filter(Entry::creates).entries()) {
      DatabaseObject object = objects.get(entry.key());
      DatabaseObject twin = object == null ? null : present.get(object.name());
      // The entries for these two only change what is there.
      if (object == null
          || twin == null
          || twin.name().equals("schema public")
          || twin.is("default acl")) {
        continue;
      }
      if (twin.definition() == null) {
        conflicts.add(twin.name());
      } else if (!twin.definition().equals(object.definition())) {
        conflicts.add(
            "%s with %s instead of %s"
                .formatted(twin.name(), twin.definition(), object.definition()));
      }
      kept.add(twin.name());
      if (twin.owned()) {
        contents = contents.filter(each -> !each.equals(entry));
      } else {
        remove(entry::equals); // Only its owner could restore its comment and ACL.
      }
    }
    return conflicts;
  }

  private void remove(Predicate<Entry> isUnwanted) {
    contents = contents.without(contents.withDetails(isUnwanted));
  }
}
