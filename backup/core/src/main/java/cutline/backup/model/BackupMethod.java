package cutline.backup.model;

import java.util.Locale;

/** How a backup saves the databases. */
public enum BackupMethod {
  /** Dumps each database with {@code pg_dump}. */
  DUMP,
  /** Only notes a position in each database's archived WAL ({@code recovery_target_lsn}). */
  LSN;

  /** Returns the name that manifests and commands use. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
