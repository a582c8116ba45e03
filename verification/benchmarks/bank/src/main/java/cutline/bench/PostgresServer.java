package cutline.bench;

import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A PostgreSQL server with a bank in one table. The clients use pgbench's fastest mode: prepared
 * statements over a Unix socket.
 */
final class PostgresServer implements AutoCloseable {

  private static final int CLIENTS = 32;

  private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+)");

  private final Path programs;
  private final Path transfer;

  /** An abstract socket, because the path of a socket file might be too long. */
  private final String socket = "@cutline-bench-" + ProcessHandle.current().pid();

  private final PostgresCluster cluster;

  PostgresServer(Path programs, Path parent, int accounts) throws Exception {
    this.programs = programs;
    if (Files.getAttribute(parent, "unix:uid").equals(0)) {
      // PostgreSQL refuses to run as root, so the server runs as a different user, who needs access
      // to the directory.
      Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwx--x--x"));
    }
    // This transaction moves a dollar between two random accounts. A single UPDATE locks both rows
    // in the order of the index, which prevents deadlocks.
    transfer =
        Files.writeString(
            parent.resolve("transfer.sql"),
            """
            \\set from random(1, %1$d)
            \\set to 1 + (:from - 1 + random(1, %1$d - 1)) %% %1$d
            UPDATE account SET balance = balance + CASE id WHEN :from THEN -1 ELSE 1 END
              WHERE id IN (:from, :to);
            """
                .formatted(accounts));
    // These settings keep commits durable, and prevent checkpoints during the measurement.
    String settings =
        """
        unix_socket_directories = '%s'
        shared_buffers = 256MB
        max_wal_size = 4GB
        checkpoint_timeout = 1h
        plan_cache_mode = force_generic_plan
        jit = off
        """
            .formatted(socket);
    cluster = new PostgresCluster(programs, parent, settings);
    // Leave half of each page empty. Updates are faster if the new version of a row fits into the
    // same page as the old version.
    cluster.execute(
        """
        CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL)
          WITH (fillfactor = 50);
        INSERT INTO account SELECT id, 1000000 FROM generate_series(1, %d) AS id;
        """
            .formatted(accounts));
    cluster.execute("VACUUM ANALYZE account");
  }

  /** Makes transfers for {@code time}, and returns the number of transfers per second. */
  double transfers(Duration time) throws Exception {
    Process clients =
        PostgresCluster.program(
                List.of(
                    programs.resolve("pgbench").toString(),
                    "--host=" + socket,
                    "--port=" + cluster.port(),
                    "--username=" + PostgresCluster.SUPERUSER,
                    "--no-vacuum",
                    "--protocol=prepared",
                    "--file=" + transfer,
                    "--client=" + CLIENTS,
                    "--jobs=" + Math.min(CLIENTS, Runtime.getRuntime().availableProcessors()),
                    "--time=" + Math.max(1, time.toSeconds()),
                    "postgres"))
            .start();
    try {
      // Wait for the process to end before reading its output, because reading can't be
      // interrupted. The output is short enough for the pipe's buffer.
      int exitCode = clients.waitFor();
      String output = new String(clients.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Matcher rate = RATE.matcher(output);
      if (exitCode != 0 || !rate.find()) {
        throw new CommandException(
            ExitCode.CONFIGURATION, "peers.postgresql: pgbench failed: " + output.strip());
      }
      return Double.parseDouble(rate.group(1));
    } finally {
      clients.destroy();
    }
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
