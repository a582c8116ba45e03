package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.DumpOptions;
import cutline.backup.model.DumpOptions.Risk;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The reasons against restoring one database, and the ways in which it differs from the backup. */
final class Findings {

  private final Database database;
  private final DumpOptions options;
  private final String backup;
  private final List<BackupException> reasons = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();

  /** {@code backup} is the id of the backup that is being restored. */
  Findings(Database database, DumpOptions options, String backup) {
    this.database = database;
    this.options = options;
    this.backup = backup;
  }

  /** Prevents the restore. {@code why} continues "database x ...". */
  void refuse(String why) {
    reasons.add(database.refused(why));
  }

  /** Adds a line to the summary. {@code what} continues "database x ...". */
  void note(String what) {
    notes.add(database + " " + what.replaceAll("\\s*\\R\\s*", " "));
  }

  boolean accepts(Risk risk) {
    return options.accept().contains(risk);
  }

  /**
   * Returns whether the user vouches for the database's content. That holds only for the backup
   * that they have named, or a forgotten key would let a later restore keep any tables that it
   * finds.
   */
  boolean isUnchecked() {
    return options.unchecked().equals(backup);
  }

  /** Returns words that tell the user how to make {@link #isUnchecked} true. */
  String uncheckedAdvice() {
    return "add \"unchecked\": \"%s\" beside its \"url\"".formatted(backup);
  }

  /** Notes a risk if the user has accepted it, and refuses it otherwise. */
  void refuseUnless(Risk risk, String what, String remedy) {
    if (accepts(risk)) {
      note(what);
    } else {
      refuse("%s: %s, or %s".formatted(what, remedy, risk.advice()));
    }
  }

  List<BackupException> reasons() {
    return reasons;
  }

  Set<String> notes() {
    return notes;
  }
}
