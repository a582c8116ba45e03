package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Database;
import java.util.List;

/** The databases that a backup saves from one server, and how many of them it may dump at once. */
public record ServerPreflight(List<DatabasePreflight> databases, Budget budget) {

  /**
   * Throws unless each database can have a pinned session, and another one to quiesce it and then
   * to watch its locks.
   */
  public static ServerPreflight of(List<DatabasePreflight> databases, BackupMethod method)
      throws BackupException {
    List<Database> all = databases.stream().map(DatabasePreflight::database).toList();
    int quiesced = (int) databases.stream().filter(each -> each.tablesWithTrigger() > 0).count();
    int tables = databases.stream().mapToInt(DatabasePreflight::tables).max().orElseThrow();
    try (Session session = Session.open(all.getFirst())) {
      int others = method == BackupMethod.DUMP ? all.size() : quiesced;
      int held = all.size() + others - 1; // This session stands in for one of them.
      return new ServerPreflight(databases, Budget.of(session, all, held, tables));
    }
  }
}
