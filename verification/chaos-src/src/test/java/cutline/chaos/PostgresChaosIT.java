package cutline.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.command.ThisProgram;
import cutline.cli.testing.SocketBank;
import cutline.operations.TransportProtocol;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills branches that have no directories, crashes their server, and fails over to a replica. */
@Tag("endurance")
class PostgresChaosIT {

  private static final int KILLS = 50;
  private static final int CRASHES = 10;
  private static final int FAILOVERS = 3;

  /** The first is the primary. Each of the others replicates the one before it. */
  private final Deque<PostgresCluster> servers = new ArrayDeque<>();

  private int crashes;
  private int failovers;

  @AfterEach
  void stopServers() throws IOException {
    for (PostgresCluster server : servers) {
      server.close();
    }
  }

  @Test
  void everyTransferTakesEffectOnceAndEverySnapshotIsExact() throws Exception {
    assertThat(PostgresCluster.isInstalled()).as("Debian's postgresql is installed").isTrue();
    servers.add(
        new PostgresCluster(
            "synchronous_standby_names = '*'\nwal_retrieve_retry_interval = 200ms\nwal_keep_size = 1GB"));
    while (servers.size() < FAILOVERS + 2) {
      servers.add(servers.getLast().standby());
    }
    servers.getFirst().create("bank");
    String hosts =
        servers.stream()
            .map(server -> "127.0.0.1:" + server.port())
            .collect(Collectors.joining(","));
    String url = "postgresql://app@%s/bank".formatted(hosts);
    List<String> program = new ArrayList<>(ThisProgram.command());
    program.addAll(
        0, List.of("env", "PGPASSFILE=" + System.getProperty(PostgresCluster.PASSWORD_FILE)));

    try (Chaos chaos =
        new Chaos(4, TransportProtocol.TCP, 4_000, SocketBank.TRAFFIC, program, url, IO::println)) {
      ChaosReport report = chaos.run(1, KILLS, () -> harmThePrimary(chaos));
      System.out.println(report.json());
      assertThat(List.of(crashes, failovers)).containsExactly(CRASHES, FAILOVERS);
      // A snapshot may be late, because its initiator pauses with the database. But it must end.
      assertThat(report.exitCode()).isNotEqualTo(ExitCode.INCONSISTENT);
      assertThat(report.audit().open()).as("snapshots that never ended").isEmpty();
      assertThat(report.snapshots())
          .filteredOn(taken -> taken.isComplete() && taken.snapshot().inFlightTotal().signum() > 0)
          .hasSizeGreaterThan(CRASHES + FAILOVERS);
    }
  }

  private Void harmThePrimary(Chaos chaos) throws Exception {
    for (int fault = 0; fault < 2 && crashes < CRASHES; fault++) {
      chaos.awaitSnapshot();
      servers.getFirst().kill();
      if (failovers < crashes / (CRASHES / FAILOVERS)) {
        servers.removeFirst().close();
        servers.getFirst().execute("SELECT pg_promote()");
        failovers++;
      } else {
        servers.getFirst().start();
        crashes++;
      }
    }
    return null;
  }
}
