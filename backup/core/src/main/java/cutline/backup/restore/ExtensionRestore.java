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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Restores what a user has changed in the members of extensions.
 *
 * <p>If the load has created the extension, in the saved version, then every difference from the
 * backup is a user's change, so the member is made as it was. Otherwise, a difference may come from
 * the version or from a provider, and undoing it could break the extension. Then the member only
 * gets what it lacks, and if it has something else of that kind, the user must decide.
 */
final class ExtensionRestore {

  /** The dump's own tables and views, and the rows, may need these. */
  private static final Set<Kind> EARLY = EnumSet.range(Kind.OWNER, Kind.KEY);

  /**
   * These often differ although no user has changed them, and a provider may not let us change
   * them. So they don't fail a restore.
   */
  private static final Set<Kind> OPTIONAL = EnumSet.of(Kind.OWNER, Kind.CODE, Kind.COMMENT);

  /**
   * Without one of these, a table would show or accept rows that it didn't before. So if it can't
   * be restored because it may be the extension's own, the load fails. Other parts, such as a
   * column's type, change too often between versions for that.
   */
  private static final Set<Kind> PROTECTIVE =
      EnumSet.of(
          Kind.KEY, Kind.CONSTRAINT, Kind.TRIGGER, Kind.POLICY, Kind.ROW_SECURITY, Kind.SETTING);

  /** A part that the target's member lacks, or that only it has. */
  private record Difference(ExtensionMember saved, ExtensionMember present, Part part) {}

  private final Database target;
  private final List<ExtensionMember> saved;
  private final Predicate<String> isCreated;
  private final Findings findings;

  /** The server may print a part differently once it is restored, so remember these. */
  private final Set<Part> restored = new HashSet<>();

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
      for (Difference extra : differences(present, false).reversed()) {
        String undo = extra.part.undo();
        // A column that only has another type must keep the rows that the script has written.
        boolean isRetyped =
            extra.part.kind() == Kind.COLUMN
                && extra.saved.parts().stream().anyMatch(part -> Objects.equals(part.undo(), undo));
        if (undo != null && isFresh(extra) && !isRetyped) {
          attempt(session, undo).ifPresent(errors::add);
        }
      }
      // Some of these may need the dump's tables, so finish() tries again, and reports the errors.
      add(session, present, EARLY, new ArrayList<>());
    }
  }

  /** Call this after the load. Returns the errors, each of which continues "database x ...". */
  List<String> finish() throws BackupException {
    try (Session session = open()) {
      Map<String, ExtensionMember> present = present(session);
      Set<String> different = add(session, present, EnumSet.allOf(Kind.class), errors);
      if (!different.isEmpty()) {
        findings.note(
            "has other definitions than the backup for these members of extensions (see \"Changes to extensions\" in docs/backup/databases.md): "
                + Words.some(List.copyOf(different)));
      }
      return errors;
    }
  }

  /** Adds the lacking parts, and returns the names of the members that still lack optional ones. */
  private Set<String> add(
      Session session, Map<String, ExtensionMember> present, Set<Kind> kinds, List<String> failures)
      throws BackupException {
    Set<String> different = new LinkedHashSet<>();
    Set<String> disowned = new HashSet<>();
    for (Difference lacking : differences(present, true)) {
      Part part = lacking.part;
      String name = lacking.saved.name();
      if (!kinds.contains(part.kind()) || restored.contains(part)) {
        continue;
      }
      boolean isOptional = OPTIONAL.contains(part.kind());
      Optional<String> failure;
      if (disowned.contains(name)) { // A function or a rule would run with our privileges.
        failure =
            Optional.of("can't give %s to its owner, so it lacks: %s".formatted(name, part.sql()));
      } else if (isAmbiguous(lacking)) {
        isOptional = !PROTECTIVE.contains(part.kind());
        failure =
            Optional.of(
                "has another version or installation of extension %s, whose %s differs from the backup's. If this was your own change, make it again: %s"
                    .formatted(lacking.saved.extension(), name, part.sql()));
      } else {
        failure = attempt(session, part.sql());
      }
      if (failure.isEmpty()) {
        restored.add(part);
      } else if (isOptional) {
        different.add(name);
      } else {
        failures.add(failure.get());
      }
      if (failure.isPresent() && part.kind() == Kind.OWNER) {
        disowned.add(name);
      }
    }
    return different;
  }

  private boolean isFresh(Difference each) {
    return isCreated.test(each.saved.extension())
        && each.saved.version().equals(each.present.version());
  }

  private boolean isAmbiguous(Difference lacking) {
    Kind kind = lacking.part.kind();
    return !isFresh(lacking)
        && kind != Kind.OWNER
        && lacking.present.partsBeyond(lacking.saved).stream().anyMatch(own -> own.kind() == kind);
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
