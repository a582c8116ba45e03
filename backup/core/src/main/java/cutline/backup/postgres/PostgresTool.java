package cutline.backup.postgres;

import static java.util.Objects.requireNonNullElse;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs PostgreSQL's client programs, such as {@code pg_dump}. Their major version must be the same
 * as the server's, because a server may be unable to restore a dump that a different version wrote.
 */
public record PostgresTool(Database database, int version) {

  /**
   * A shell script that runs a program. If this process is killed, the script's standard input
   * ends, which makes the script kill the program.
   */
  private static final String GUARD =
      """
      exec 3<&0
      "$0" "$@" 3<&- </dev/null & program=$!
      { read x <&3; kill $program; } >/dev/null 2>&1 & guard=$!
      wait $program; status=$?
      kill $guard
      exit $status
      """;

  /**
   * The option that makes a program connect. It ends an idle connection within a minute if the
   * server's machine has vanished. By default, that takes two hours.
   */
  public static final String CONNECT =
      "--dbname=keepalives_idle=20 keepalives_interval=10 keepalives_count=4 connect_timeout=20";

  /** Runs a program without input, and returns its output. */
  public String run(String program, String... arguments)
      throws BackupException, InterruptedException {
    return run(program, List.of(arguments));
  }

  public String run(String program, List<String> arguments)
      throws BackupException, InterruptedException {
    return attempt(program, arguments, _ -> {}).outputOrThrow(database);
  }

  public Outcome attempt(String program, List<String> arguments, Outcome.Reader reader)
      throws BackupException, InterruptedException {
    return launch(
        program, List.of("sh", "-c", GUARD, path(program), "--no-password"), arguments, reader);
  }

  /** Finds a program where Debian or Red Hat install it, or on the {@code PATH}. */
  public String path(String program) throws BackupException, InterruptedException {
    List<String> directories = new ArrayList<>();
    directories.add("/usr/lib/postgresql/%d/bin".formatted(version));
    directories.add("/usr/pgsql-%d/bin".formatted(version));
    directories.addAll(
        List.of(requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator, -1)));
    for (String directory : directories) {
      Path file = Path.of(directory, program);
      if (file.isAbsolute() && Files.isExecutable(file) && hasRightVersion(file.toString())) {
        return file.toString();
      }
    }
    throw database.refused(
        "needs %s of PostgreSQL %d: install it (on Debian, postgresql-client-%2$d), or add it to the PATH"
            .formatted(program, version));
  }

  private boolean hasRightVersion(String file) throws BackupException, InterruptedException {
    String output =
        launch(file, List.of(file), List.of("--version"), _ -> {}).outputOrThrow(database);
    return output.matches("\\D*%d(\\D.*)?".formatted(version));
  }

  private Outcome launch(
      String name, List<String> command, List<String> arguments, Outcome.Reader reader)
      throws BackupException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(command.stream(), arguments.stream()).toList());
    // Remove the user's variables that could override this connection's settings. For example,
    // PGSERVICE overrides PGHOST.
    builder.environment().keySet().removeIf(key -> key.matches("PG(?!PASS|SSL|KRB|GSS).*"));
    builder.environment().putAll(database.withOptions(Connections.SAFE_SETTINGS).environment());
    builder.environment().put("PGCLIENTENCODING", "UTF8");
    String passwords = System.getProperty("org.postgresql.pgpassfile"); // The driver's setting.
    if (passwords != null) {
      builder.environment().put("PGPASSFILE", passwords);
    }
    try {
      return Outcome.of(name, builder.start(), reader);
    } catch (IOException e) {
      throw BackupException.ofFile(name + " can't be run", e);
    }
  }
}
