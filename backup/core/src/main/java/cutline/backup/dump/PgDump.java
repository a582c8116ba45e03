package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@code pg_dump}.
 *
 * @param encoding the database's own, because a conversion could fail
 */
record PgDump(PostgresTool tool, String encoding) {

  void dump(String snapshot, Scope scope, int jobs, DumpDirectory to)
      throws BackupException, InterruptedException {
    List<String> arguments = arguments(to.path());
    arguments.addAll(List.of("--format=directory", "--jobs=" + jobs, "--snapshot=" + snapshot));
    scope
        .excludedSchemas()
        .forEach(schema -> arguments.add("--exclude-schema=" + schema.identity()));
    scope
        .excludedRelations()
        .forEach(table -> arguments.add("--exclude-table=" + table.identity()));
    run(arguments);
  }

  /**
   * This is a second, short run, because a dump locks each table that it defines until it ends.
   * Returns whether it has succeeded: whatever a job does to an excluded table must not cost a
   * backup.
   */
  boolean dumpDefinitions(List<DatabaseObject> tables, Path to)
      throws IOException, InterruptedException {
    if (tables.isEmpty()) {
      return true;
    }
    List<String> arguments = arguments(to);
    arguments.addAll(List.of("--schema-only", "--strict-names"));
    tables.forEach(table -> arguments.add("--table=" + table.identity()));
    try {
      run(arguments);
      return true;
    } catch (BackupException e) {
      Files.deleteIfExists(to);
      return false;
    }
  }

  private List<String> arguments(Path to) {
    return new ArrayList<>(
        List.of(
            PostgresTool.CONNECT + " tcp_user_timeout=60000",
            "--encoding=" + encoding,
            "--lock-wait-timeout=5000",
            "--quote-all-identifiers", // psql misreads everything after a function named begin.
            "--no-sync", // The whole backup is synced at the end.
            "--file=" + to));
  }

  private void run(List<String> arguments) throws BackupException, InterruptedException {
    try {
      tool.run("pg_dump", arguments);
    } catch (BackupException e) {
      // A parallel worker gives up if a statement is already waiting for its table.
      String reason = String.valueOf(e.getMessage());
      throw reason.matches(".*(could not obtain lock|LOCK TABLE).*")
          ? DatabaseDump.gaveWay(reason)
          : e;
    }
  }
}
