package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Said;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.EnumNames;
import cutline.simulation.plan.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulateTest {

  private static final String SEEDS = "--seeds=1..50";

  @Test
  void findsNothingWithoutABug() {
    Said said = Said.by("simulate", SEEDS, "--json");
    assertThat(said.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(said.err()).isEmpty();
    assertThat(said.out())
        .matches(
            "\\{\"schema\":\"cutline.simulation/1\",\"schedules\":50,\"snapshotsCompleted\":\\d+,"
                + "\"withMoneyInFlight\":\\d+,\"violations\":0,\"firstViolation\":null,"
                + "\"events\":\\d+,\"digest\":\"[0-9a-f]{16}\",\"faults\":\"all\","
                + "\"channels\":\"by seed\",\"bug\":null}\n");
    assertThat(Said.by("simulate", SEEDS).out())
        .matches(
            "50 schedules · [\\d,]+ events · [\\d,]+ snapshots completed, \\d+% of them with money"
                + " in flight\nNo law was broken.\n");
  }

  @Test
  void theSameSeedsPrintTheSameOutput() {
    String[] command = {"simulate", SEEDS, "--json"};
    assertThat(Said.by(command).out()).isEqualTo(Said.by(command).out());
  }

  @Test
  void findsABugAndPrintsACommandThatReproducesIt() {
    Said said = Said.by("simulate", SEEDS, "--bug=channels-not-recorded");
    assertThat(said.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(said.out())
        .contains("breaks the law channel-state-exact:\n  in snapshot ")
        .contains(" is missing: ")
        .contains("Minimized to ")
        .contains(" for snapshot ");
    String again =
        said.out().lines().filter(line -> line.startsWith("Reproduce: ")).toList().getFirst();
    assertThat(again)
        .matches(
            "Reproduce: cutline simulate --seeds \\d+\\.\\.\\d+ --faults all --channels"
                + " (fifo|mixed|non-fifo)"
                + " --bug channels-not-recorded");
    Said repeated = Said.by(again.substring("Reproduce: cutline ".length()).split(" "));
    assertThat(repeated.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(repeated.out().lines().skip(2)).isEqualTo(said.out().lines().skip(2).toList());
  }

  @Test
  void writesALogThatCanBeReplayed(@TempDir Path directory) {
    String log = directory.resolve("events.ndjson").toString();
    assertThat(Said.by("simulate", "--seeds=7..7", "--faults=none", "--log=" + log).exitCode())
        .isEqualTo(ExitCode.OK);
    Said clean = Said.by("check", "--events", log);
    assertThat(clean.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(clean.out()).contains("✓ consistent").doesNotContain("✗");
    Said.by("simulate", SEEDS, "--bug=state-recorded-late", "--channels=fifo", "--log=" + log);
    Said guilty = Said.by("check", "--events", log);
    assertThat(guilty.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(guilty.out()).contains("✗ inconsistent");
  }

  @Test
  void savesAViolationAsAFileThatReproducesIt(@TempDir Path directory) throws Exception {
    String world = directory.resolve("a.world").toString();
    Path log = directory.resolve("a.ndjson");
    Said found =
        Said.by(
            "simulate", SEEDS, "--bug=recording-not-durable", "--save=" + world, "--log=" + log);
    assertThat(found.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    String logged = Files.readString(log);
    Said again = Said.by("simulate", "--world=" + world, "--log=" + log);
    assertThat(again.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(again.err()).isEmpty();
    assertThat(again.out()).endsWith("\n\nBroken law: channel-state-exact\n");
    List<String> story = again.out().lines().takeWhile(line -> !line.isEmpty()).toList();
    assertThat(story).hasSizeGreaterThan(10);
    assertThat(found.out()).contains("\n" + String.join("\n", story) + "\n");
    assertThat(log).content().isEqualTo(logged);
    Said json = Said.by("simulate", "--world=" + world, "--json");
    assertThat(json.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(json.err()).isEqualTo(again.out());
    assertThat(json.out())
        .startsWith("{\"schema\":\"cutline.simulation/1\",\"schedules\":1,")
        .contains("\"invariant\":\"channel-state-exact\"", "\"bug\":\"recording-not-durable\"");
  }

  @Test
  void reportsAnotherResultThanTheFile(@TempDir Path directory) throws Exception {
    Path world = directory.resolve("a.json");
    Said.by("simulate", SEEDS, "--bug=recording-not-durable", "--save=" + world);
    String saved = Files.readString(world);
    Files.writeString(world, saved.replace("\"bug\": \"recording-not-durable\"", "\"bug\": null"));
    Said unmet = Said.by("simulate", "--world=" + world);
    assertThat(unmet.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(unmet.out()).endsWith("\n\nNo law was broken.\n");
    assertThat(unmet.err()).isEqualTo("✗ The result differs from \"broken\" in the file.\n");
  }

  @Test
  void savesTheOnlySeedOrAViolation(@TempDir Path directory) {
    Path world = directory.resolve("a.world");
    Said.by("simulate", "--seeds=7..7", "--save=" + world);
    assertThat(world).content().contains("\"seed\": 7,", "\"broken\": null");
    assertThat(Said.by("simulate", "--world=" + world).exitCode()).isEqualTo(ExitCode.OK);
    Path none = directory.resolve("none.world");
    Said said = Said.by("simulate", SEEDS, "--save=" + none);
    assertThat(said.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(said.err())
        .isEqualTo(
            "Nothing was written. A file is written only if a law is broken or if you simulate a"
                + " single seed.\n");
    assertThat(none).doesNotExist();
  }

  @Test
  void refusesInvalidFiles(@TempDir Path directory) throws Exception {
    Path world = directory.resolve("a.world");
    Said missing = Said.by("simulate", "--world=" + world);
    assertThat(missing.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(missing.err()).contains(world + ": no such file (it should contain JSON from");
    Files.writeString(world, "{\n  \"seed\": \"x\"}");
    Said wrong = Said.by("simulate", "--world=" + world, "--json");
    assertThat(wrong.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(wrong.out()).isEmpty();
    assertThat(wrong.err())
        .isEqualTo(
            "cutline simulate: %s:2:11: Cannot deserialize value of type `long` from String \"x\": not a valid `long` value\n"
                .formatted(world));
    Said both = Said.by("simulate", "--world=" + world, "--faults=all");
    assertThat(both.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(both.err())
        .startsWith("cutline simulate: --faults can't be combined with --world\n");
  }

  @Test
  void printsTheViolationAsJson() {
    Said said =
        Said.by(
            "simulate",
            SEEDS,
            "--bug=abort-forgotten",
            "--faults=delay,slow,clock,concurrent,abort",
            "--json");
    assertThat(said.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(said.out().lines()).hasSize(1);
    assertThat(said.out())
        .containsPattern(
            "\"firstViolation\":\\{\"seed\":\\d+,\"invariant\":\"no-recording-left\",\"sentence\":"
                + "\"all snapshots are decided, but [A-E] is still recording ");
    assertThat(said.err()).contains("Reproduce: cutline simulate --seeds ");
  }

  @Test
  void listsAllBugs() {
    Said said = Said.by("simulate", "--bug=list");
    assertThat(said.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(said.out().lines())
        .containsExactlyElementsOf(Arrays.stream(Bug.values()).map(Bug::toString).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "--seeds=5, \"Invalid value for option '--seeds': '5' is not a range of the form FROM..TO, such as 1..1000\"",
    "--seeds=9..1, \"Invalid value for option '--seeds': '9..1' ends before it starts\"",
    "--channels=lifo, \"--channels: 'lifo' is not a kind of channel; choose from fifo, non-fifo, mixed\"",
    "--faults=quake, \"--faults: 'quake' is not a fault; choose from delay\"",
    "--bug=none, \"--bug: 'none' is not a bug; choose from marker-overtakes-money\""
  })
  void explainsInvalidOptions(String option, String sentence) {
    Said said = Said.by("simulate", option);
    assertThat(said.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(said.out()).isEmpty();
    assertThat(said.err())
        .startsWith("cutline simulate: " + sentence.replace("\"", ""))
        .endsWith("\nSee ./cutline simulate --help\n");
  }

  @Test
  void refusesABugThatTheseChannelsCannotShow() {
    Said said = Said.by("simulate", "--bug=fifo-broken", "--channels=non-fifo");
    assertThat(said.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(said.err())
        .contains("fifo-broken has no effect on non-FIFO channels, which guarantee no order");
  }

  @Test
  void anyFaultCanBeChosenAlone() {
    for (Fault fault : Fault.values()) {
      Said said = Said.by("simulate", "--seeds=1..40", "--faults=" + EnumNames.of(fault));
      assertThat(said.exitCode()).as(EnumNames.of(fault)).isEqualTo(ExitCode.OK);
    }
  }
}
