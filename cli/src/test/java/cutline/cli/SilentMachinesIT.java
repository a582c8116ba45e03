package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Machines;
import cutline.cli.testing.Program;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Branches run on the machines one and two, PostgreSQL runs on three, and the router drops packets.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class SilentMachinesIT {

  private static final String BRANCH =
      "exec ./branch %s --insecure --quiet --store 'postgresql://three/bank?user=bank&sslmode=disable'";

  private final Machines machines;

  SilentMachinesIT(@TempDir Path directory) {
    machines = new Machines(directory);
  }

  @AfterEach
  void end() {
    machines.close();
  }

  @Test
  void aSilentServerIsAPauseAndADeadMachineIsReplaced() throws Exception {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    machines.boot();
    machines.startPostgres();
    Program a = machines.on("one", BRANCH.formatted("A 9091"));
    Program b = machines.on("two", BRANCH.formatted("B 9091"));
    assertExact("A one 9091");

    machines.isolate("three", true);
    b.awaitErr("B is waiting for its database: .* hasn't answered .*");
    machines.isolate("three", false);
    assertExact("A one 9091");
    assertThat(b.err()).filteredOn(line -> line.contains("its database")).hasSize(2);

    machines.isolate("one", true);
    machines
        .on("two", "until (%s); do sleep 1; done".formatted(BRANCH.formatted("A 9092")))
        .awaitErr("A resumed .*");
    assertExact("A two 9092");
    machines.isolate("one", false);
    a.awaitErr(".*A stops: .* has replaced this one");
    assertExact("A two 9092");
  }

  private void assertExact(String lineOfA) throws Exception {
    machines.writeEverywhere("branches.txt", lineOfA + "\nB two 9091\n");
    machines
        .on(
            "two",
            "./controller 4000 branches.txt --count 3 --interval 100ms --every 20ms --max-amount 5 --delay 200ms --timeout 2m")
        .awaitErr("3 snapshots: 3 exact, [123] with money in flight");
  }
}
