package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.EnumNames;
import cutline.simulation.plan.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class SimulateTest {

  private static final String SEEDS = "--seeds=1..50";

  @Test
  void findsNothingWithoutABug() {
    CommandResult result = CommandResult.run("simulate", SEEDS, "--json");
    assertThat(result.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .matches(
            "\\{\"schema\":\"cutline.simulation/1\",\"schedules\":50,\"snapshotsCompleted\":\\d+,"
                + "\"withMoneyInFlight\":\\d+,\"violations\":0,\"firstViolation\":null,"
                + "\"events\":\\d+,\"digest\":\"[0-9a-f]{16}\",\"faults\":\"all\","
                + "\"channels\":\"by seed\",\"bug\":null}\n");
    assertThat(CommandResult.run("simulate", SEEDS).out())
        .matches(
            "50 schedules · [\\d,]+ events · [\\d,]+ snapshots completed, \\d+% of them with money"
                + " in flight\nNo law was broken.\n");
  }

  @Test
  void theSameSeedsPrintTheSameOutput() {
    String[] command = {"simulate", SEEDS, "--json"};
    assertThat(CommandResult.run(command).out()).isEqualTo(CommandResult.run(command).out());
  }

  @Test
  void findsABugAndPrintsACommandThatReproducesIt() {
    CommandResult result = CommandResult.run("simulate", SEEDS, "--bug=channels-not-recorded");
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(result.out())
        .contains("breaks the law channel-state-exact:\n  in snapshot ")
        .contains(" is missing: ")
        .contains("Minimized to ")
        .contains(" for snapshot ");
    String again =
        result.out().lines().filter(line -> line.startsWith("Reproduce: ")).toList().getFirst();
    assertThat(again)
        .matches(
            "Reproduce: cutline simulate --seeds \\d+\\.\\.\\d+ --faults all --channels"
                + " (fifo|mixed|non-fifo)"
                + " --bug channels-not-recorded");
    CommandResult repeated =
        CommandResult.run(again.substring("Reproduce: cutline ".length()).split(" "));
    assertThat(repeated.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(repeated.out().lines().skip(2)).isEqualTo(result.out().lines().skip(2).toList());
  }

  @Test
  void writesALogThatCanBeReplayed(@TempDir Path directory) {
    String log = directory.resolve("events.ndjson").toString();
    assertThat(
            CommandResult.run("simulate", "--seeds=7..7", "--faults=none", "--log=" + log)
                .exitCode())
        .isEqualTo(ExitCode.OK);
    CommandResult clean = CommandResult.run("check", "--events", log);
    assertThat(clean.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(clean.out()).contains("✓ consistent").doesNotContain("✗");
    CommandResult.run(
        "simulate", SEEDS, "--bug=state-recorded-late", "--channels=fifo", "--log=" + log);
    CommandResult guilty = CommandResult.run("check", "--events", log);
    assertThat(guilty.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(guilty.out()).contains("✗ inconsistent");
  }

  @Test
  void savesAViolationAsAFileThatReproducesIt(@TempDir Path directory) throws Exception {
    String world = directory.resolve("a.world").toString();
    Path log = directory.resolve("a.ndjson");
    CommandResult found =
        CommandResult.run(
            "simulate", SEEDS, "--bug=recording-not-durable", "--save=" + world, "--log=" + log);
    assertThat(found.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    String logged = Files.readString(log);
    CommandResult again = CommandResult.run("simulate", "--world=" + world, "--log=" + log);
    assertThat(again.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(again.err()).isEmpty();
    assertThat(again.out()).endsWith("\n\nBroken law: channel-state-exact\n");
    List<String> story = again.out().lines().takeWhile(line -> !line.isEmpty()).toList();
    assertThat(story).hasSizeGreaterThan(10);
    assertThat(found.out()).contains("\n" + String.join("\n", story) + "\n");
    assertThat(log).content().isEqualTo(logged);
    CommandResult json = CommandResult.run("simulate", "--world=" + world, "--json");
    assertThat(json.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(json.err()).isEqualTo(again.out());
    assertThat(json.out())
        .startsWith("{\"schema\":\"cutline.simulation/1\",\"schedules\":1,")
        .contains("\"invariant\":\"channel-state-exact\"", "\"bug\":\"recording-not-durable\"");
  }

  @Test
  void reportsAnotherResultThanTheFile(@TempDir Path directory) throws Exception {
    Path world = directory.resolve("a.json");
    CommandResult.run("simulate", SEEDS, "--bug=recording-not-durable", "--save=" + world);
    String saved = Files.readString(world);
    Files.writeString(world, saved.replace("\"bug\": \"recording-not-durable\"", "\"bug\": null"));
    CommandResult unmet = CommandResult.run("simulate", "--world=" + world);
    assertThat(unmet.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(unmet.out()).endsWith("\n\nNo law was broken.\n");
    assertThat(unmet.err()).isEqualTo("✗ The result differs from \"broken\" in the file.\n");
  }

  @Test
  void savesTheOnlySeedOrAViolation(@TempDir Path directory) {
    Path world = directory.resolve("a.world");
    CommandResult.run("simulate", "--seeds=7..7", "--save=" + world);
    assertThat(world).content().contains("\"seed\": 7,", "\"broken\": null");
    assertThat(CommandResult.run("simulate", "--world=" + world).exitCode()).isEqualTo(ExitCode.OK);
    Path none = directory.resolve("none.world");
    CommandResult result = CommandResult.run("simulate", SEEDS, "--save=" + none);
    assertThat(result.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(result.err())
        .isEqualTo(
            "Nothing was written. A file is written only if a law is broken or if you simulate a"
                + " single seed.\n");
    assertThat(none).doesNotExist();
  }

  @Test
  void refusesInvalidFiles(@TempDir Path directory) throws Exception {
    Path world = directory.resolve("a.world");
    CommandResult missing = CommandResult.run("simulate", "--world=" + world);
    assertThat(missing.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(missing.err()).contains(world + ": no such file (it should contain JSON from");
    Files.writeString(world, "{\n  \"seed\": \"x\"}");
    CommandResult wrong = CommandResult.run("simulate", "--world=" + world, "--json");
    assertThat(wrong.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(wrong.out()).isEmpty();
    assertThat(wrong.err())
        .isEqualTo(
            "cutline simulate: %s:2:11: Cannot deserialize value of type `long` from String \"x\": not a valid `long` value\n"
                .formatted(world));
    CommandResult both = CommandResult.run("simulate", "--world=" + world, "--faults=all");
    assertThat(both.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(both.err())
        .startsWith("cutline simulate: --faults can't be combined with --world\n");
  }

  @Test
  void printsTheViolationAsJson() {
    CommandResult result =
        CommandResult.run(
            "simulate",
            SEEDS,
            "--bug=abort-forgotten",
            "--faults=delay,slow,clock,concurrent,abort",
            "--json");
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(result.out().lines()).hasSize(1);
    assertThat(result.out())
        .containsPattern(
            "\"firstViolation\":\\{\"seed\":\\d+,\"invariant\":\"no-recording-left\",\"sentence\":"
                + "\"all snapshots are decided, but [A-E] is still recording ");
    assertThat(result.err()).contains("Reproduce: cutline simulate --seeds ");
  }

  @Test
  void listsAllBugs() {
    CommandResult result = CommandResult.run("simulate", "--bug=list");
    assertThat(result.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(result.out().lines())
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
    CommandResult result = CommandResult.run("simulate", option);
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.out()).isEmpty();
    assertThat(result.err())
        .startsWith("cutline simulate: " + sentence.replace("\"", ""))
        .endsWith("\nSee ./cutline simulate --help\n");
  }

  @Test
  void refusesABugThatTheseChannelsCannotShow() {
    CommandResult result =
        CommandResult.run("simulate", "--bug=fifo-broken", "--channels=non-fifo");
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err())
        .contains("fifo-broken has no effect on non-FIFO channels, which guarantee no order");
  }

  @Test
  void anyFaultCanBeChosenAlone() {
    for (Fault fault : Fault.values()) {
      CommandResult result =
          CommandResult.run("simulate", "--seeds=1..40", "--faults=" + EnumNames.of(fault));
      assertThat(result.exitCode()).as(EnumNames.of(fault)).isEqualTo(ExitCode.OK);
    }
  }
}
