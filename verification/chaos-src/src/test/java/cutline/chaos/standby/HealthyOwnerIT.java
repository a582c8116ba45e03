package cutline.chaos.standby;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Nothing here may cost an owner its node, although other programs keep every core busy. */
@Tag("endurance")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // JUnit starts the drill.
class HealthyOwnerIT {

  /** Longer than both an owner's heartbeat timeout, and a statement's timeout. */
  private static final Duration OUTAGE = Duration.ofSeconds(15);

  private static Drill drill;
  private final List<TellerProcess> owners = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    drill = new Drill(directory, "-XX:TieredStopAtLevel=1 -Xms1500m -Xmx1500m -Xlog:gc:stderr");
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      drill.machines.on("one", "while :; do :; done");
    }
  }

  @AfterAll
  static void stop() {
    if (drill != null) {
      drill.close();
    }
  }

  @BeforeEach
  void noteOwners() throws Exception {
    owners.clear();
    for (String node : Teller.NODES) {
      drill.standby(node);
      owners.add(drill.owner(node));
    }
  }

  @AfterEach
  void theOwnersAreTheSame() throws Exception {
    drill.audit();
    for (TellerProcess owner : owners) {
      drill.standby(owner.node());
      assertThat(drill.owner(owner.node())).as("%s", owner.program().err()).isEqualTo(owner);
      for (TellerProcess each : drill.running(owner.node())) {
        assertThat(each.program().err()).noneMatch(line -> line.contains("so this one has ended"));
      }
    }
  }

  @Test
  void aLoadAndARestoreOfAMillionKeys() throws Exception {
    TellerProcess first = drill.owner("B");
    assertThat(first.ask("fill 1000000")).isEqualTo("done");
    int slot =
        drill.running("B").stream().anyMatch(each -> each.port() == Teller.port("B", 1)) ? 0 : 1;
    drill.start("B", "two", slot, ""); // It watches while the owner loads.
    Fault.KILL.strike(drill, "B");
    noteOwners();

    TellerProcess owner = drill.owner("B");
    long start = System.nanoTime();
    String checkpoint = owner.ask("checkpoint");
    assertThat(owner.ask("fill 1000000")).isEqualTo("done");
    assertThat(owner.ask("restore " + checkpoint)).isEqualTo("done");
    for (TellerProcess each : owners) {
      Drill.until(each.id() + " commits", () -> each.ask("fill 1").equals("done"));
    }
    drill.history.undone.add(new History.Undone(start, System.nanoTime()));
    assertThat(owner.ask("clear")).isEqualTo("done");
  }

  @Test
  void callsOfNineSeconds() throws Exception {
    for (int call = 0; call < 2; call++) {
      assertThat(drill.owner("A").ask("sleep 9")).isEqualTo("done");
    }
  }

  @Test
  void pausesOfThreeSeconds() throws Exception {
    for (TellerProcess owner : owners) {
      freeze(owner.program(), Duration.ofSeconds(3));
    }
  }

  @Test
  void aFrozenServer() throws Exception {
    freeze(drill.server(), Duration.ofSeconds(7));
    freeze(drill.server(), OUTAGE);
  }

  @Test
  void aFrozenSynchronousReplica() throws Exception {
    try (Program replica = drill.machines.startReplica()) {
      setSynchronous("*");
      Drill.until(
          "the replica is synchronous",
          () ->
              drill.sqlAsSuperuser("SELECT sync_state FROM pg_stat_replication").contains("sync"));
      freeze(replica, Duration.ofSeconds(7));
      drill.audit();
      freeze(replica, OUTAGE);
      drill.audit();
      setSynchronous("");
    }
  }

  private static void setSynchronous(String names) throws Exception {
    drill.sqlAsSuperuser("ALTER SYSTEM SET synchronous_standby_names = '%s'".formatted(names));
    drill.sqlAsSuperuser("SELECT pg_reload_conf()");
  }

  @Test
  void aRestartOfTheServer() throws Exception {
    drill.restartServer();
  }

  /** One shell stops and resumes a program and its children, so that the time is exact. */
  private static void freeze(Program program, Duration time) throws Exception {
    String pids =
        Stream.concat(Stream.of(program.process().toHandle()), program.process().descendants())
            .map(each -> "" + each.pid())
            .collect(Collectors.joining(" "));
    String line = "kill -STOP %1$s; sleep %2$d; kill -CONT %1$s".formatted(pids, time.toSeconds());
    new ProcessBuilder("sh", "-c", line).inheritIO().start().waitFor();
  }
}
