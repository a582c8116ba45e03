package cutline.backup;

import cutline.backup.BackupException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * Runs PostgreSQL's client programs, such as {@code pg_dump}. Their major version must be the same
 * as the server's, because a server may be unable to restore a dump that a different version wrote.
 */
final class PostgresTool {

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
   * Options for {@code --dbname}. They end an idle connection within a minute if the server's
   * machine has vanished. By default, that takes two hours.
   */
  static final String TIMEOUTS =
      "keepalives_idle=20 keepalives_interval=10 keepalives_count=4 connect_timeout=20";

  private final Map<String, String> environment;
  private final int version;

  PostgresTool(Services.Database database) throws SQLException {
    environment = database.environment();
    try (Connection connection = database.connect()) {
      version = connection.getMetaData().getDatabaseMajorVersion();
    }
  }

  /**
   * Makes later programs use a role. Unlike {@code SET ROLE}, this outlasts a {@code RESET SESSION
   * AUTHORIZATION} in a dump.
   */
  void useRole(String role) {
    String option = " -c role=" + role.replaceAll("[\\s\\\\]", "\\\\$0");
    environment.merge("PGOPTIONS", option, String::concat);
  }

  Process start(String program, String... arguments) throws BackupException, InterruptedException {
    return started(command(program, arguments));
  }

  String run(String program, String... arguments) throws BackupException, InterruptedException {
    return output(command(program, arguments));
  }

  private List<String> command(String program, String... arguments)
      throws BackupException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(path(program), "--no-password"));
    command.addAll(List.of(arguments));
    return command;
  }

  private String path(String program) throws BackupException, InterruptedException {
    Path installed = Path.of("/usr/lib/postgresql/%s/bin".formatted(version), program);
    if (Files.isExecutable(installed)) {
      return installed.toString();
    }
    String found = output(List.of(program, "--version"));
    if (!found.matches("\\D*%s\\b.*".formatted(version))) {
      throw new BackupException(
          Kind.CONFIGURATION,
          "the server is PostgreSQL %s, but the installed program is %s: install version %1$s"
              .formatted(version, found));
    }
    return program;
  }

  private String output(List<String> command) throws BackupException, InterruptedException {
    List<String> guarded = new ArrayList<>(List.of("sh", "-c", GUARD));
    guarded.addAll(command);
    Process process = started(guarded);
    // If this thread is interrupted, closing the input ends the program.
    try (OutputStream _ = process.getOutputStream()) {
      FutureTask<String> errors = read(process.getErrorStream());
      FutureTask<String> output = read(process.getInputStream());
      if (process.waitFor() != 0) {
        List<String> lines = errors.get().lines().toList();
        throw new BackupException(
            Kind.SERVER,
            Stream.concat(
                    lines.stream().filter(line -> line.matches("(?i).*error:.*")), lines.stream())
                .findFirst()
                .orElse(command.getFirst() + " failed"));
      }
      return output.get();
    } catch (IOException | ExecutionException e) {
      throw new BackupException(Kind.SERVER, command.getFirst() + ": " + e.getMessage());
    } finally {
      process.onExit().join();
    }
  }

  /** Reads a program's output on another thread, because the program would block on a full pipe. */
  static FutureTask<String> read(InputStream in) {
    FutureTask<String> text = new FutureTask<>(() -> text(in));
    Thread.ofPlatform().daemon().start(text);
    return text;
  }

  static String text(InputStream in) throws IOException {
    return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  private Process started(List<String> command) throws BackupException {
    try {
      ProcessBuilder program = new ProcessBuilder(command);
      // Remove the user's variables that could override this connection's settings. For example,
      // PGSERVICE overrides PGHOST.
      program.environment().keySet().removeIf(name -> name.matches("PG(?!PASS|SSL|KRB|GSS).*"));
      program.environment().putAll(environment);
      String passwords = System.getProperty("org.postgresql.pgpassfile"); // The driver's setting.
      if (passwords != null) {
        program.environment().put("PGPASSFILE", passwords);
      }
      return program.start();
    } catch (IOException e) {
      throw new BackupException(
          Kind.CONFIGURATION,
          "%s can't be run: are PostgreSQL's client programs installed? (%s)"
              .formatted(command.getFirst(), e.getMessage()));
    }
  }
}
