package cutline.backup.restore;

import static java.util.Comparator.comparing;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.ExtensionMember;
import cutline.backup.postgres.ExtensionMember.Kind;
import cutline.backup.postgres.ExtensionMember.Part;
import cutline.backup.postgres.Session;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Restores what a user has changed in the members of extensions.
 *
 * <p>If the load has created the extension, in the saved version, then every difference from the
 * backup is a user's change, so the member is made as it was. Otherwise, a difference may come from
 * the version or from a provider, and undoing it could break the extension. Then the member only
 * gets what it lacks, and if it has something else of that kind, the user must decide. The summary
 * names all that was added, and the members that still differ.
 */
final class ExtensionRestore {

  /** The dump's own tables and views, and the rows, may need these. */
  private static final Set<Kind> EARLY = EnumSet.range(Kind.OWNER, Kind.KEY);

  /**
   * These often differ although no user has changed them, and a provider may not let us change
   * them. So they never fail a restore.
   */
  private static final Set<Kind> OPTIONAL = EnumSet.of(Kind.OWNER, Kind.CODE, Kind.COMMENT);

  /**
   * Without one of these, a table would show or accept rows that it didn't before. So if it can't
   * be restored, the load fails, even in another version of the extension. Other parts, such as a
   * column's type, change too often between versions for that.
   */
  private static final Set<Kind> PROTECTIVE =
      EnumSet.of(
          Kind.KEY, Kind.CONSTRAINT, Kind.TRIGGER, Kind.POLICY, Kind.ROW_SECURITY, Kind.SETTING);

  /** A part that the target's member lacks, or that only it has. */
  private record Difference(ExtensionMember saved, ExtensionMember present, Part part) {

    boolean isRoutine() {
      return saved.name().matches("(?s)(function|procedure|aggregate) .*");
    }

    boolean isSameExtension() {
      return saved.extension().equals(present.extension());
    }
  }

  private static final int MAX_LENGTH = 20_000;

  private final Database target;
  private final List<ExtensionMember> saved;
  private final Predicate<String> isCreated;
  private final Findings findings;

  /** The server may print a part differently once it is restored, so remember these. */
  private final Set<Part> restored = new HashSet<>();

  /** The commands that have changed an extension that isn't fresh. */
  private final List<String> added = new ArrayList<>();

  private final List<String> errors = new ArrayList<>();

  /** {@code isCreated} says whether this load creates the extension with a name. */
  ExtensionRestore(
      Database target,
      List<ExtensionMember> saved,
      Predicate<String> isCreated,
      Findings findings) {
    this.target = target;
    this.saved = saved;
    this.isCreated = isCreated;
    this.findings = findings;
  }

  /** Call this once the extensions exist, before the dump's tables are created. */
  void prepare() throws BackupException {
    try (Session session = open()) {
      Map<String, ExtensionMember> present = present(session);
      List<Difference> columns = new ArrayList<>();
      for (Difference extra : differences(present, false).reversed()) {
        String undo = extra.part.undo();
        if (undo == null || !isFresh(extra)) {
          continue;
        }
        if (extra.part.kind() != Kind.COLUMN) {
          attempt(session, undo).ifPresent(errors::add);
        } else if (extra.saved.parts().stream().noneMatch(part -> undo.equals(part.undo()))) {
          columns.add(extra); // One that only has another type must keep its values.
        }
      }
      // Some of these may need the dump's tables, so finish() tries again, and reports the errors.
      add(session, present, EARLY);
      for (ExtensionMember member : saved) {
        ExtensionMember twin = present.get(member.name());
        if (twin != null && !checkValues(session, member, twin)) {
          // The values may be in one of these, if the user has renamed it.
          columns.removeIf(extra -> extra.saved.equals(member));
        }
      }
      for (Difference extra : columns) {
        attempt(session, Objects.requireNonNull(extra.part.undo())).ifPresent(errors::add);
      }
    }
  }

  /** Returns whether the script's rows have the saved values in the columns that we have added. */
  private boolean checkValues(Session session, ExtensionMember member, ExtensionMember twin)
      throws BackupException {
    List<String> columns = new ArrayList<>(member.checksums().keySet());
    columns.removeIf(column ->
        member.parts().stream()
            .filter(restored::contains)
            .noneMatch(part -> String.valueOf(part.undo()).endsWith(" DROP " + column)));
    if (!columns.isEmpty()) {
      ExtensionMember.readChecksums(session, List.of(twin));
      columns.removeIf(column ->
          !twin.checksums().containsKey(column)
              || Objects.equals(twin.checksums().get(column), member.checksums().get(column)));
    }
    if (columns.isEmpty()) {
      return true;
    }
    String why =
        "lacks the values of %s in the rows that extension %s writes into %s, because a dump leaves out those rows. Set them again. If you had renamed a column, copy the old one only where the new one IS NULL, because your own rows already have their values. Then drop the old one"
            .formatted(String.join(", ", columns), member.extension(), member.name());
    if (member.version().equals(twin.version())) {
      errors.add(why);
    } else { // The column may be the old version's own.
      findings.note(why);
    }
    return false;
  }

  /** Call this after the load. Returns the errors, each of which continues "database x ...". */
  List<String> finish() throws BackupException {
    try (Session session = open()) {
      Map<String, ExtensionMember> present = present(session);
      List<Difference> left = new ArrayList<>();
      add(session, present, EnumSet.allOf(Kind.class))
          .forEach((lacking, why) -> {
            Kind kind = lacking.part.kind();
            if (isFresh(lacking) ? !OPTIONAL.contains(kind) : PROTECTIVE.contains(kind)) {
              errors.add(why);
            }
            left.add(lacking);
          });
      for (Difference extra : differences(present, false)) {
        if (!isFresh(extra)) {
          left.add(extra);
          if (extra.part.kind() == Kind.POLICY) { // It may show rows that were hidden.
            errors.add(
                "has a policy that the backup lacks: %s. Unless you want it, run: %s"
                    .formatted(extra.part.sql(), extra.part.undo()));
          }
        }
      }
      noteCommands(
          "has another version or installation of an extension, to which Cutline has added", added);
      noteMembers(left);
      return errors;
    }
  }

  /** Notes the differences, and changes nothing. This is for a load by hand. */
  void compare() throws BackupException {
    try (Session session = open()) {
      Map<String, ExtensionMember> present = present(session);
      List<Difference> lacking = differences(present, true);
      noteCommands(
          "lacks these parts of its extensions. Run the commands that were your own changes",
          lacking.stream()
              .map(Difference::part)
              .filter(part -> !OPTIONAL.contains(part.kind()))
              .map(Part::sql)
              .toList());
      noteMembers(Stream.concat(lacking.stream(), differences(present, false).stream()).toList());
    }
  }

  private void noteCommands(String what, List<String> commands) {
    if (!commands.isEmpty()) {
      findings.note(what + ": " + Words.shortened(String.join("; ", commands), MAX_LENGTH));
    }
  }

  /** Another version may differ in hundreds of routines, which must not crowd out a table. */
  private void noteMembers(List<Difference> differences) {
    Set<String> names = new LinkedHashSet<>();
    Set<String> routines = new LinkedHashSet<>();
    differences.forEach(each -> (each.isRoutine() ? routines : names).add(each.saved.name()));
    if (!routines.isEmpty()) {
      names.add(Words.some(List.copyOf(routines)));
    }
    if (!names.isEmpty()) {
      findings.note(
          "has other definitions than the backup for these members of extensions (see \"Changes to extensions\" in docs/backup/databases.md): "
              + Words.shortened(String.join(", ", names), MAX_LENGTH));
    }
  }

  /** Adds the lacking parts, and returns those that it couldn't add, with the reasons. */
  private Map<Difference, String> add(
      Session session, Map<String, ExtensionMember> present, Set<Kind> kinds)
      throws BackupException {
    Map<Difference, String> failures = new LinkedHashMap<>();
    Set<String> disowned = new HashSet<>();
    for (Difference lacking : differences(present, true)) {
      Part part = lacking.part;
      String name = lacking.saved.name();
      if (!kinds.contains(part.kind()) || restored.contains(part)) {
        continue;
      }
      Optional<String> failure;
      if (isAmbiguous(lacking)) {
        failure =
            Optional.of(
                "has another version or installation of extension %s, whose %s differs from the backup's. If this was your own change, make it again: %s"
                    .formatted(lacking.saved.extension(), name, part.sql()));
      } else if (disowned.contains(name)) { // A function or a rule would run with our privileges.
        failure =
            Optional.of("can't give %s to its owner, so it lacks: %s".formatted(name, part.sql()));
      } else {
        failure = attempt(session, part.sql());
      }
      if (failure.isPresent()) {
        failures.put(lacking, failure.get());
        if (part.kind() == Kind.OWNER) {
          disowned.add(name);
        }
      } else {
        restored.add(part);
        if (!isFresh(lacking)) {
          added.add(part.sql());
        }
      }
    }
    return failures;
  }

  private boolean isFresh(Difference each) {
    return each.isSameExtension()
        && isCreated.test(each.saved.extension())
        && each.saved.version().equals(each.present.version());
  }

  /**
   * Returns whether adding a part could replace something that isn't the user's. For example, a
   * role can add its own function to an old version of an extension. If the target's version has a
   * function with that name, the role must not become its owner.
   */
  private boolean isAmbiguous(Difference lacking) {
    Kind kind = lacking.part.kind();
    if (isFresh(lacking)) {
      return false;
    }
    return !lacking.isSameExtension()
        || lacking.isRoutine()
        || (kind != Kind.OWNER
            && lacking.present.partsBeyond(lacking.saved).stream()
                .anyMatch(own -> own.kind() == kind));
  }

  /** Skips the members that the target lacks, which {@link SchemaComparison} names. */
  private List<Difference> differences(Map<String, ExtensionMember> present, boolean lacking) {
    List<Difference> differences = new ArrayList<>();
    for (ExtensionMember member : saved) {
      ExtensionMember twin = present.get(member.name());
      if (twin != null) {
        (lacking ? member.partsBeyond(twin) : twin.partsBeyond(member))
            .forEach(part -> differences.add(new Difference(member, twin, part)));
      }
    }
    differences.sort(comparing(each -> each.part.kind()));
    return differences;
  }

  private Map<String, ExtensionMember> present(Session session) throws BackupException {
    Map<String, ExtensionMember> present = new HashMap<>();
    ExtensionMember.read(session, Set.of()).forEach(member -> present.put(member.name(), member));
    return present;
  }

  private Session open() throws BackupException {
    // As in pg_restore, a function may name tables that don't exist yet.
    Session session = Session.open(target.withFinalOptions("-c check_function_bodies=off"));
    session.removeTimeout();
    return session;
  }

  private static Optional<String> attempt(Session session, String sql) throws BackupException {
    try {
      session.execute(sql);
      return Optional.empty();
    } catch (BackupException e) {
      session.execute("SELECT"); // Throws if the connection was lost.
      return Optional.of(
          "reports: %s. The command was: %s"
              .formatted(Objects.requireNonNullElse(e.getCause(), e).getMessage(), sql));
    }
  }
}
