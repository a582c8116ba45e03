package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.DatabaseObject;
import cutline.backup.postgres.Outcome;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs {@code pg_dump}.
 *
 * @param encoding the database's own, because a conversion could fail
 */
public record PgDump(PostgresTool tool, String encoding) {

  /**
   * Makes every server print a value in the same way, so that a restore can compare rows as text.
   * {@code pg_dump} itself pins the formats of dates, intervals and floats.
   */
  private static final String OUTPUT_SETTINGS = "-c TimeZone=UTC -c bytea_output=hex";

  public PgDump {
    tool = new PostgresTool(tool.database().withFinalOptions(OUTPUT_SETTINGS), tool.version());
  }

  void dump(String snapshot, Scope scope, int jobs, DumpDirectory to)
      throws BackupException, InterruptedException {
    List<String> arguments = arguments();
    arguments.add("--file=" + to.path());
    arguments.addAll(List.of("--format=directory", "--jobs=" + jobs, "--snapshot=" + snapshot));
    arguments.addAll(exclusions(scope));
    run(arguments);
  }

  /** Prints the rows as a script, apart from those of the {@code skipped} tables and sequences. */
  public void printRows(
      Scope scope, Set<DatabaseObject> skipped, boolean withLargeObjects, Outcome.Reader reader)
      throws BackupException, InterruptedException {
    List<String> arguments = arguments();
    arguments.addAll(List.of("--data-only", "--no-acl", "--no-comments", "--no-security-labels"));
    arguments.add(withLargeObjects ? "--blobs" : "--no-blobs");
    arguments.addAll(exclusions(scope));
    for (DatabaseObject each : skipped) {
      // A table must not even be locked, but of a table's sequence, only the value can be left out.
      arguments.add(
          (each.is("sequence") ? "--exclude-table-data=" : "--exclude-table=") + each.identity());
    }
    tool.attempt("pg_dump", arguments, reader).outputOrThrow(tool.database());
  }

  private static List<String> exclusions(Scope scope) {
    return Stream.concat(
            scope.excludedSchemas().stream().map(each -> "--exclude-schema=" + each.identity()),
            scope.excludedRelations().stream().map(each -> "--exclude-table=" + each.identity()))
        .toList();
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
    List<String> arguments = arguments();
    arguments.addAll(List.of("--schema-only", "--strict-names", "--file=" + to));
    tables.forEach(table -> arguments.add("--table=" + table.identity()));
    try {
      run(arguments);
      return true;
    } catch (BackupException e) {
      Files.deleteIfExists(to);
      return false;
    }
  }

  private List<String> arguments() {
    return new ArrayList<>(
        List.of(
            PostgresTool.CONNECT + " tcp_user_timeout=60000",
            "--encoding=" + encoding,
            "--lock-wait-timeout=5000",
            "--quote-all-identifiers", // psql misreads everything after a function named begin.
            "--no-sync")); // The whole backup is synced at the end.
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
