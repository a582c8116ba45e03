package cutline.backup.restore;

import cutline.backup.model.Exclusions;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Inventory;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Notes how a restored database differs from the saved one. A dump assumes a pristine target, so it
 * doesn't undo what a provider has granted or set.
 */
record SchemaComparison(Inventory saved, Inventory restored, Findings findings) {

  private static final int MAX_LENGTH = 20_000;

  /**
   * {@code wanted} are the objects that the load should have created. The extensions should have
   * created their members, too, but another version may have other functions, views and indexes.
   */
  void noteDifferences(List<DatabaseObject> wanted, Exclusions ofRestore) {
    Map<String, DatabaseObject> twins = restored.byName();
    twins.put(saved.database().name(), restored.database());
    Set<DatabaseObject> excluded = saved.excluded(ofRestore);
    Set<DatabaseObject> ofSameVersion =
        saved.withParts(each ->
            each.is("extension")
                && twins.containsKey(each.name())
                && each.traitsBeyond(twins.get(each.name())).isEmpty());
    Stream<DatabaseObject> ofExtensions =
        saved.ofExtensions().stream()
            .filter(each ->
                each.type().matches("table|policy")
                    || (ofSameVersion.contains(each)
                        && each.type().matches("function|procedure|view|index|sequence")))
            .filter(each -> !excluded.contains(each));
    note(
        "lacks ",
        Stream.concat(wanted.stream(), ofExtensions)
            .distinct()
            .map(DatabaseObject::name)
            .filter(name -> !twins.containsKey(name))
            .toList());
    noteTraits(twins, excluded);
  }

  void noteExclusions(Exclusions ofBackup, Exclusions ofRestore) {
    Set<DatabaseObject> excluded = saved.excluded(ofRestore);
    noteLostRules(restored.byName().keySet(), excluded);
    excluded.removeAll(saved.excluded(ofBackup));
    note(
        "was restored without the backup's ",
        excluded.stream()
            .filter(object ->
                object.is("schema") || (object.relation() != null && object.schema() != null))
            .map(DatabaseObject::name)
            .toList());
  }

  private void noteTraits(Map<String, DatabaseObject> twins, Set<DatabaseObject> excluded) {
    List<String> gained = new ArrayList<>();
    List<String> lost = new ArrayList<>();
    for (DatabaseObject object : saved.objects()) {
      DatabaseObject twin = twins.get(object.name());
      if (twin != null && !excluded.contains(object)) {
        String where = object.is("database") ? "" : " (%s)".formatted(object.name());
        twin.traitsBeyond(object).forEach(trait -> gained.add(trait + where));
        object.traitsBeyond(twin).forEach(trait -> lost.add(trait + where));
      }
    }
    note("has, unlike the backup: ", gained);
    note("lacks, unlike the backup: ", lost);
  }

  /** Applications add triggers and policies to their providers' tables. */
  private void noteLostRules(Set<String> present, Set<DatabaseObject> excluded) {
    note(
        "lacks these on excluded tables: ",
        excluded.stream()
            .filter(object -> object.is("policy") || object.is("trigger"))
            .filter(object ->
                object.partOf().stream()
                    .anyMatch(
                        key -> key.startsWith(Contents.PG_CLASS + " "))) // Not a foreign key's.
            .map(DatabaseObject::name)
            .filter(name -> !present.contains(name))
            .toList());
  }

  private void note(String start, List<String> names) {
    if (!names.isEmpty()) {
      findings.note(start + Words.shortened(String.join(", ", names), MAX_LENGTH));
    }
  }
}
