package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.DumpOptions.Difference;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.json.JsonMapper;

/**
 * What the checks of one database have found. They continue after an obstacle, to name them all.
 */
final class Findings {

  private final Database database;
  private final Set<Difference> accepted;
  private final List<BackupException> obstacles = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();

  Findings(Database database, Set<Difference> accepted) {
    this.database = database;
    this.accepted = accepted;
  }

  /** Prevents the restore. {@code why} continues "database x ...". */
  void refuse(String why) {
    obstacles.add(database.refused(why));
  }

  /** Adds a difference from the backup to the summary. {@code what} continues "database x ...". */
  void note(String what) {
    notes.add(database + " " + what);
  }

  /** Notes a difference if the user has accepted it, and refuses it otherwise. */
  void differ(Difference difference, String what, String remedy) {
    if (accepted.contains(difference)) {
      note(what);
    } else {
      refuse(
          "%s: %s, or %s".formatted(what, remedy, add("accept", List.of(difference.toString()))));
    }
  }

  /** Tells the user to add a key to the database's entry in the configuration. */
  static String add(String key, Object value) {
    return "add \"%s\": %s beside its \"url\""
        .formatted(key, JsonMapper.shared().writeValueAsString(value));
  }

  List<BackupException> obstacles() {
    return obstacles;
  }

  Set<String> notes() {
    return notes;
  }
}
