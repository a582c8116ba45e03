package cutline.chaos.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests share one system, which uses TLS. After each, all its calls so far are checked. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // JUnit starts the drill.
class StandbyIT {

  private static Drill drill;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    drill = new Drill(directory, "-Dtls=true -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx300m");
  }

  @AfterEach
  void audit() throws Exception {
    drill.audit();
  }

  @AfterAll
  static void stop() {
    if (drill != null) {
      drill.close();
    }
  }

  /** A dials both peers, C accepts both, and B does one of each. */
  @ParameterizedTest
  @CsvSource({
    "CLOSE, A",
    "KILL, C",
    "STOP, B",
    "FREEZE, C",
    "FREEZE_IN_COMMIT, A",
    "BAD_MESSAGE, B",
    "TWO_STANDBYS, B",
    "RESTORE_AS_COORDINATOR, A",
    "RESTORE_AS_PARTICIPANT, C",
    "SESSION, B",
    "VANISHED_MACHINE, A"
  })
  void aStandbyTakesOver(Fault fault, String node) throws Exception {
    fault.strike(drill, node);
  }

  @ParameterizedTest
  @CsvSource({"HUNG_CALL, A", "HUNG_MESSAGE, C"})
  @Tag("endurance")
  void aStandbyTakesOverFromAHungOwner(Fault fault, String node) throws Exception {
    fault.strike(drill, node);
  }

  /** The pooler's session with the server stays healthy, so only the heartbeat can tell. */
  @Test
  @Tag("endurance")
  void aStandbyTakesOverFromAnOwnerThatVanishesBehindPgBouncer() throws Exception {
    try (var _ = drill.machines.startPooler()) {
      TellerProcess pooled = drill.replaceStandbys("B", "-Dserver=three:6432");
      Fault.CLOSE.strike(drill, "B");
      assertThat(drill.owner("B")).isEqualTo(pooled);
      Fault.VANISHED_MACHINE.strike(drill, "B");
    }
  }

  @Test
  void anOwnerThatLosesOnlyItsDatabaseLetsItsPeersGo() throws Exception {
    for (String peer : List.of("A", "C")) {
      while (drill.owner(peer).machine().equals(drill.owner("B").machine())) {
        Fault.CLOSE.strike(drill, peer);
      }
    }
    Fault.DATABASE_UNREACHABLE.strike(drill, "B");
  }

  @Test
  void aStandbyOutlastsARestartOfTheServer() throws Exception {
    drill.standby("A");
    drill.restartServer();
    drill.audit();
    Fault.KILL.strike(drill, "A");
  }

  /** Ends the owner's session until this standby has won the lock, and is loading the state. */
  private TellerProcess loadingBeside(TellerProcess owner) throws Exception {
    TellerProcess standby = drill.replaceStandbys(owner.node(), "-DasksAtLoad=true");
    Drill.until(
        standby.id() + " wins the lock",
        () -> {
          drill.endSession(owner);
          return standby.said("loading").isPresent();
        });
    return standby;
  }

  @Test
  void aStandbyThatCannotReadTheStateFencesNobody() throws Exception {
    TellerProcess owner = drill.owner("B");
    TellerProcess standby = loadingBeside(owner);
    standby.program().type("fail");
    assertThat(standby.await("failed").rest()).contains("can't read the stored state");
    assertCommits(owner);
  }

  @Test
  void anOwnerThatCommitsDuringTheLoadStaysTheOwner() throws Exception {
    TellerProcess owner = drill.owner("B");
    TellerProcess standby = loadingBeside(owner);
    drill.endSession(standby);
    assertCommits(owner);
    standby.program().type("continue");
    assertThat(standby.await("failed").rest()).contains("has changed the state of B");
    assertCommits(owner);
  }

  private static void assertCommits(TellerProcess owner) {
    Drill.until(owner.id() + " commits", () -> owner.ask("fill 2").equals("done"));
  }

  /** The processes on a machine may well share their mistake, and mustn't verify each other. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "c", "a_b_c"})
  void processesWithTheWrongSchemaConfirmNothing(String schema) throws Exception {
    drill.sql("CREATE SCHEMA " + schema);
    List<String> nodes = List.of(schema.toUpperCase(Locale.ROOT).split("_", -1));
    List<TellerProcess> owners = nodes.stream().map(drill::owner).toList();
    List<TellerProcess> misconfigured = new ArrayList<>();
    for (String node : nodes) {
      misconfigured.add(drill.replaceStandbys(node, "-Dschema=" + schema));
    }
    for (TellerProcess process : misconfigured.reversed()) {
      Drill.until(process.id() + " makes calls", () -> drill.calls(process.id()).size() > 100);
    }
    for (TellerProcess process : misconfigured) {
      assertThat(process.ask("isUp")).isEqualTo("false");
      process.kill();
      assertThat(drill.calls(process.id()))
          .extracting(History.Call::outcome)
          .isSubsetOf("PEER_OFFLINE", "OUTDATED_STATE");
    }
    owners.forEach(StandbyIT::assertCommits);
  }

  @Test
  @Tag("endurance")
  void fiftyTakeoversOfRandomKinds() throws Exception {
    long seed = Long.getLong("cutline.seed", 1);
    List<Fault> faults = List.of(Fault.values());
    Random random = new Random(seed);
    for (int end = drill.takeovers + 50; drill.takeovers < end; ) {
      if (random.nextInt(10) == 0) {
        drill.restartServer();
        drill.audit();
      }
      Fault fault = faults.get(random.nextInt(faults.size()));
      String node = Teller.NODES.get(random.nextInt(Teller.NODES.size()));
      System.out.printf("%s of %s: %d ms%n", fault, node, fault.strike(drill, node).toMillis());
      drill.audit();
    }
    System.out.printf(
        "%d takeovers, %d confirmed payments, %d exact snapshots, %d of them with money in flight%n",
        drill.takeovers, drill.confirmed, drill.snapshots, drill.snapshotsWithMoneyInFlight);
  }
}
