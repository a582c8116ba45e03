package cutline.backup.restore;

import cutline.backup.dump.DumpDirectory;
import cutline.backup.model.BackupException;
import cutline.backup.postgres.Outcome;
import cutline.backup.postgres.PostgresTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs {@code pg_restore} on chosen entries of a dump. */
record PgRestore(PostgresTool tool, DumpDirectory dump) {

  /** An error quotes the failed command, and these commands may contain a password. */
  private static final Pattern CREDENTIALS =
      Pattern.compile("(?s)(CREATE (?:USER MAPPING|SUBSCRIPTION) .*? (?:OPTIONS|CONNECTION) ).*");

  /**
   * Loads as many entries as it can. Returns the program's messages if it has failed, and otherwise
   * notes them as warnings. Each continues "database x ...".
   */
  List<String> load(Contents contents, int jobs, Findings findings)
      throws BackupException, IOException, InterruptedException {
    if (contents.entries().isEmpty()) {
      return List.of();
    }
    Outcome outcome = run(contents, _ -> {}, PostgresTool.CONNECT, "--jobs=" + jobs);
    List<String> messages =
        Stream.of(outcome.errors().split("(?m)^(?=pg_restore: )", -1))
            .filter(message -> !message.isBlank())
            .map(
                message -> "reports: " + CREDENTIALS.matcher(message).replaceFirst("$1...").strip())
            .toList();
    if (outcome.hasFailed()) {
      return messages;
    }
    messages.forEach(findings::note);
    return List.of();
  }

  /** Returns the script that creates the database itself. */
  String databaseScript(Contents contents)
      throws BackupException, IOException, InterruptedException {
    return run(contents.ofDatabase(), _ -> {}, "--create", "--no-comments", "--file=-")
        .outputOrThrow(tool.database());
  }

  /** Prints the script that would load these rows. */
  void printRows(Contents rows, Outcome.Reader reader)
      throws BackupException, IOException, InterruptedException {
    run(rows, reader, "--data-only", "--file=-").outputOrThrow(tool.database());
  }

  private Outcome run(Contents contents, Outcome.Reader reader, String... options)
      throws BackupException, IOException, InterruptedException {
    Path list = Files.createTempFile("cutline", ".list");
    try {
      Files.write(list, contents.entries().stream().map(entry -> entry.id() + ";").toList());
      List<String> arguments = new ArrayList<>(List.of(options));
      arguments.add("--use-list=" + list);
      arguments.add(dump.path().toAbsolutePath().toString());
      return tool.attempt("pg_restore", arguments, reader);
    } finally {
      Files.delete(list);
    }
  }
}
