package cutline.backup.restore;

import static java.util.stream.Collectors.toSet;

import cutline.backup.dump.DumpDirectory;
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
  private final Inventory saved;
  private final Map<String, DatabaseObject> objects = new HashMap<>();
  private final Set<DatabaseObject> ofExtensions;
  private final Findings findings;
  private final List<String> kept = new ArrayList<>();
  private Contents contents;

  Selection(DumpDirectory dump, Inventory saved, Contents all, Findings findings) {
    this.dump = dump;
    this.saved = saved;
    this.findings = findings;
    contents = all;
    saved.objects().stream()
        .filter(object -> !object.is("database"))
        .forEach(object -> objects.put(object.key(), object));
    ofExtensions = saved.withParts(object -> object.is("extension"));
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

  /** Returns the names of the objects that the target already has. */
  List<String> kept() {
    return kept;
  }

  private boolean isExtensionData(Entry entry) {
    return entry.isData()
        && entry.is("TABLE DATA")
        && ofExtensions.contains(objects.get(entry.key()));
  }

  void leaveOut(Set<DatabaseObject> unwanted) {
    // An extension's sequence has no entry on which its value could depend.
    List<String> values =
        unwanted.stream()
            .filter(object -> object.is("sequence") && ofExtensions.contains(object))
            .map(sequence -> "SEQUENCE SET %s %s".formatted(sequence.schema(), sequence.relation()))
            .toList();
    Set<String> keys = unwanted.stream().map(DatabaseObject::key).collect(toSet());
    remove(entry -> keys.contains(entry.key()) || values.stream().anyMatch(entry::is));
  }

  /** Leaves out entries, and the parts of the objects that they create. */
  void skip(List<String> labels) {
    Contents skipped =
        contents.without(contents.ofDatabase()).filter(entry -> labels.contains(entry.label()));
    skipped.labels().forEach(label -> findings.note("was restored without " + label));
    Set<String> keys =
        skipped.entries().stream().filter(Entry::creates).map(Entry::key).collect(toSet());
    leaveOut(saved.withParts(object -> keys.contains(object.key())));
    remove(skipped.entries()::contains);
  }

  /** Leaves out the objects that the target already has, and refuses those that may differ. */
  void keepExisting(Inventory target) throws IOException {
    Map<String, DatabaseObject> present = target.byName();
    for (Entry entry : contents.filter(Entry::creates).entries()) {
      DatabaseObject object = objects.get(entry.key());
      DatabaseObject twin = object == null ? null : present.get(object.name());
      // The entries for these two only change what is there.
      if (object != null
          && twin != null
          && !twin.name().equals("schema public")
          && !twin.is("default acl")) {
        keep(entry, object, twin);
      }
    }
    for (Entry entry : contents.filter(this::isExtensionData).entries()) {
      if (!dump.hasRows(entry.id())) { // Even an empty COPY needs the ACL to insert.
        remove(entry::equals);
      }
    }
  }

  private void keep(Entry entry, DatabaseObject object, DatabaseObject twin) {
    if (twin.definition() == null || !twin.definition().equals(object.definition())) {
      String difference =
          twin.definition() == null
              ? ""
              : " with %s instead of %s".formatted(twin.definition(), object.definition());
      findings.refuse(
          "already has %s%s: drop it, or, to keep it, %s"
              .formatted(twin.name(), difference, Findings.add("skip", List.of(entry.label()))));
      remove(entry::equals);
      return;
    }
    kept.add(twin.name());
    if (twin.owned()) {
      contents = contents.filter(each -> !each.equals(entry));
    } else {
      remove(entry::equals); // Only its owner could restore its comment and privileges.
    }
  }

  /** Returns the keys of the extensions' tables that get rows. */
  Set<String> filledExtensionTables() {
    return contents.filter(this::isExtensionData).entries().stream()
        .map(Entry::key)
        .collect(toSet());
  }

  private void remove(Predicate<Entry> isUnwanted) {
    contents = contents.without(contents.withDetails(isUnwanted));
  }
}
