package cutline.backup.restore;

import static java.util.stream.Collectors.toSet;

import cutline.backup.dump.DumpDirectory;
import cutline.backup.model.BackupException;
import cutline.backup.postgres.PostgresTool;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A dump's table of contents, in the order in which it is loaded. */
record Contents(List<Entry> entries) {

  /** {@code pg_restore} replaces the line breaks in names, so a name can't fake an entry. */
  private static final Pattern ENTRY =
      Pattern.compile(
          "^(?<id>\\d+); (?<catalog>\\d+) (?<oid>\\d+) (?<label>.*)(\n;\tdepends on: (?<needs>.*))?",
          Pattern.MULTILINE | Pattern.UNIX_LINES);

  static final long PG_CLASS = 1259;
  private static final long PG_DATABASE = 1262;

  /**
   * One step of a load.
   *
   * @param catalog the catalog of the object that it creates; 0 if it creates none, or only a shell
   *     type
   * @param oid that object, or the table that it fills; 0 for comments, ACLs and the like
   * @param label its kind, schema, name and owner, as in {@code TABLE DATA public sale app}
   * @param needs the ids of the entries that must come first
   */
  record Entry(int id, long catalog, long oid, String label, List<Integer> needs) {

    /** Returns the key of its {@link DatabaseObject}. */
    String key() {
      return (creates() ? catalog : PG_CLASS) + " " + oid;
    }

    boolean creates() {
      return catalog != 0;
    }

    boolean is(String kind) {
      return label.startsWith(kind + " ");
    }

    /** A table in a schema named DATA has such a label, too, but creates an object. */
    boolean isTableData() {
      return !creates() && is("TABLE DATA");
    }
  }

  static Contents read(PostgresTool tool, DumpDirectory dump)
      throws BackupException, InterruptedException {
    List<Entry> entries = new ArrayList<>();
    Matcher line =
        ENTRY.matcher(
            tool.run("pg_restore", "--list", "--verbose", dump.path().toAbsolutePath().toString()));
    while (line.find()) {
      String needs = line.group("needs");
      entries.add(
          new Entry(
              Integer.parseInt(line.group("id")),
              Long.parseLong(line.group("catalog")),
              Long.parseLong(line.group("oid")),
              line.group("label").replaceAll("\\p{Cc}", " ").strip(),
              needs == null
                  ? List.of()
                  : Stream.of(needs.split(" ", -1)).map(Integer::valueOf).toList()));
    }
    return new Contents(entries);
  }

  Contents filter(Predicate<Entry> isWanted) {
    return new Contents(entries.stream().filter(isWanted).toList());
  }

  /** Returns the chosen entries, and those that only add to them, such as comments and ACLs. */
  Contents withDetails(Predicate<Entry> isChosen) {
    Set<Integer> ids = new HashSet<>();
    for (Entry entry : entries) {
      if (isChosen.test(entry)
          || (entry.oid() == 0 && entry.needs().stream().anyMatch(ids::contains))) {
        ids.add(entry.id());
      }
    }
    return filter(entry -> ids.contains(entry.id()));
  }

  Contents without(Contents other) {
    Set<Entry> unwanted = new HashSet<>(other.entries);
    return filter(entry -> !unwanted.contains(entry));
  }

  /** Returns the entries for the database itself, rather than for something in it. */
  Contents ofDatabase() {
    return withDetails(entry -> entry.catalog() == PG_DATABASE || entry.is("DATABASE PROPERTIES"));
  }

  /**
   * Returns the schemas and their ACLs, which need a stage of their own. {@code pg_restore}
   * restores ACLs last, but only a superuser can give a table to a role that has no privileges on
   * its schema.
   */
  Contents schemas() {
    // The schema public has no entry, unless its owner was changed.
    Set<Integer> others =
        filter(entry -> !entry.is("SCHEMA")).entries.stream().map(Entry::id).collect(toSet());
    Contents schemas =
        filter(entry ->
            entry.is("SCHEMA")
                || (entry.is("ACL - SCHEMA \"public\"")
                    && Collections.disjoint(others, entry.needs())));
    return withDetails(new HashSet<>(schemas.entries)::contains)
        .filter(entry -> entry.is("SCHEMA") || entry.is("ACL"));
  }

  /**
   * Returns the entries that come before the first table or view: the extensions, and most types
   * and functions. ACLs are left out, because {@code pg_restore} restores them last.
   */
  Contents beforeTables() {
    return new Contents(
        entries.stream()
            .takeWhile(entry ->
                entry.catalog() != PG_CLASS && !entry.isTableData() && !entry.is("SEQUENCE SET"))
            .filter(entry -> entry.creates() || !entry.is("ACL"))
            .toList());
  }

  Contents eventTriggers() {
    return withDetails(entry -> entry.is("EVENT TRIGGER"));
  }

  /** A view in a schema named DATA has such a label, too, but creates an object. */
  Contents refreshes() {
    return filter(entry -> !entry.creates() && entry.is("MATERIALIZED VIEW DATA"));
  }

  boolean hasLargeObjects() {
    return entries.stream().anyMatch(entry -> entry.is("BLOB") || entry.is("BLOBS"));
  }

  boolean hasOwner(String role) {
    String end = " " + role.replaceAll("\\p{Cc}", " ").stripTrailing();
    return entries.stream().anyMatch(entry -> entry.creates() && entry.label().endsWith(end));
  }
}
