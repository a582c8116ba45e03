package cutline.backup.postgres;

import static java.util.Objects.requireNonNullElse;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * Runs PostgreSQL's client programs, such as {@code pg_dump}. Their major version must be the same
 * as the server's, because a server may be unable to restore a dump that a different version wrote.
 */
public final class PostgresTool {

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
  public static final String TIMEOUTS =
      "keepalives_idle=20 keepalives_interval=10 keepalives_count=4 connect_timeout=20";

  private final Map<String, String> environment;
  private final Database database;
  private final int version;

  public PostgresTool(Database database, int version) {
    this.database = database;
    this.version = version;
    environment = database.environment();
  }

  public BackupException failed(String why) {
    return new BackupException(Kind.SERVER, database + ": " + why);
  }

  /**
   * Makes later programs use a role. Unlike {@code SET ROLE}, this outlasts a {@code RESET SESSION
   * AUTHORIZATION} in a dump.
   */
  public void useRole(String role) {
    String option = " -c role=" + role.replaceAll("[\\s\\\\]", "\\\\$0");
    environment.merge("PGOPTIONS", option, String::concat);
  }

  public Process start(String program, String... arguments)
      throws BackupException, InterruptedException {
    return started(command(program, arguments));
  }

  public String run(String program, String... arguments)
      throws BackupException, InterruptedException {
    return output(command(program, arguments));
  }

  private List<String> command(String program, String... arguments)
      throws BackupException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(path(program), "--no-password"));
    command.addAll(List.of(arguments));
    return command;
  }

  /** Finds a program where Debian or Red Hat install it, or on the {@code PATH}. */
  public String path(String program) throws BackupException, InterruptedException {
    List<String> directories =
        new ArrayList<>(
            List.of(
                "/usr/lib/postgresql/%d/bin".formatted(version),
                "/usr/pgsql-%d/bin".formatted(version)));
    directories.addAll(
        List.of(requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator, -1)));
    for (String directory : directories) {
      Path file = Path.of(directory, program);
      if (file.isAbsolute()
          && Files.isExecutable(file)
          && output(List.of(file.toString(), "--version"))
              .matches("\\D*%d(\\D.*)?".formatted(version))) {
        return file.toString();
      }
    }
    throw database.refused(
        "needs %s of PostgreSQL %d: install it (on Debian, postgresql-client-%2$d), or add it to the PATH"
            .formatted(program, version));
  }

  private String output(List<String> command) throws BackupException, InterruptedException {
    List<String> guarded = new ArrayList<>(List.of("sh", "-c", GUARD));
    guarded.addAll(command);
    Process process = started(guarded);
    // If this thread is interrupted, closing the input ends the program.
    try (OutputStream _ = process.getOutputStream()) {
      CompletableFuture<String> errors = read(process.getErrorStream());
      CompletableFuture<String> output = read(process.getInputStream());
      if (process.waitFor() != 0) {
        List<String> lines = errors.get().lines().toList();
        throw failed(
            Stream.concat(
                    lines.stream().filter(line -> line.matches("(?i).*error:.*")), lines.stream())
                .findFirst()
                .orElse(command.getFirst() + " failed"));
      }
      return output.get();
    } catch (IOException | ExecutionException e) {
      throw failed(command.getFirst() + ": " + e.getMessage());
    } finally {
      process.onExit().join();
    }
  }

  /** Reads a program's output on another thread, because the program would block on a full pipe. */
  public static CompletableFuture<String> read(InputStream in) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return text(in);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  public static String text(InputStream in) throws IOException {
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
          Kind.REFUSED,
          "%s can't be run: are PostgreSQL's client programs installed? (%s)"
              .formatted(command.getFirst(), e.getMessage()));
    }
  }
}
