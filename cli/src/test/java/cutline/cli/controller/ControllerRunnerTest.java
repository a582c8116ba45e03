package cutline.cli.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.ControllerException;
import cutline.bank.controller.ControllerSettings;
import cutline.bank.controller.SnapshotProgress;
import cutline.cli.command.ExitCode;
import cutline.cli.command.Interrupts;
import cutline.cli.testing.Snapshots;
import cutline.cli.testing.SocketBank;
import cutline.core.SnapshotId;
import cutline.core.SnapshotStatus;
import cutline.operations.RunningBanks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControllerRunnerTest {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private SocketBank branches;

  @BeforeEach
  void start() throws Exception {
    branches = new SocketBank(2);
  }

  @AfterEach
  void close() {
    branches.close();
  }

  private static PrintStream stream(OutputStream bytes) {
    return new PrintStream(bytes, true, StandardCharsets.UTF_8);
  }

  private ControllerRunner run(boolean json) {
    return new ControllerRunner(stream(out), stream(err), json, null, _ -> {});
  }

  private int exitCode(ControllerRunner run) throws Exception {
    return run.run(branches.of(2_000), null, options(2), new Interrupts());
  }

  private static ControllerSettings options(int count) {
    return new ControllerSettings(count, Duration.ZERO, SocketBank.TIMEOUT, 1);
  }

  private List<String> out() {
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private List<String> err() {
    return err.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void printsResultsAndProgressToDifferentStreams() throws Exception {
    assertThat(exitCode(run(false))).isEqualTo(ExitCode.OK);
    assertThat(out()).first().asString().startsWith("Snapshot B");
    assertThat(out()).last().asString().endsWith("total      $2,000  ✓ exact");
    assertThat(err()).hasSize(2);
    assertThat(err().getFirst()).isEqualTo("2 branches connected · $1,000 each");
    assertThat(err().getLast()).matches("2 snapshots: 2 exact, [012] with money in flight");
  }

  @Test
  void printsOnlyJsonToStandardOutput() throws Exception {
    assertThat(exitCode(run(true))).isEqualTo(ExitCode.OK);
    assertThat(out())
        .hasSize(2)
        .allSatisfy(line ->
            assertThat(line)
                .startsWith("{\"schema\":\"cutline.snapshot/1\",\"id\":\"B")
                .contains("\"total\":2000,\"expected\":2000,\"consistent\":true")
                .endsWith("}"));
    assertThat(err()).hasSize(2);
  }

  @Test
  void anIncompleteSnapshotIsAFailure() throws Exception {
    ControllerRunner run = run(false);
    run.snapshot(new Snapshots().without(SnapshotStatus.INCOMPLETE, "no report from C"));
    assertThat(exitCode(run)).isEqualTo(ExitCode.INCOMPLETE);
    assertThat(out().getFirst()).isEqualTo("Snapshot INCOMPLETE: no report from C. No total.");
    assertThat(err().getLast()).startsWith("3 snapshots: 2 exact, ");
  }

  @Test
  void anAbortedSnapshotIsAFailure() throws Exception {
    ControllerRunner run = run(false);
    run.snapshot(new Snapshots().without(SnapshotStatus.ABORTED, "A is busy"));
    assertThat(exitCode(run)).isEqualTo(ExitCode.INCOMPLETE);
  }

  @Test
  void inconsistentOutranksIncomplete() throws Exception {
    ControllerRunner run = run(false);
    run.snapshot(new Snapshots().without(SnapshotStatus.INCOMPLETE, "no report from C"));
    run.snapshot(new Snapshots().balance("A", 3_960).complete(4_000));
    run.snapshot(new Snapshots().without(SnapshotStatus.ABORTED, "A is busy"));
    assertThat(exitCode(run)).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(out()).anySatisfy(line -> assertThat(line).contains("✗").contains("$40 less than"));
  }

  @Test
  void inconsistentOutranksInterrupted() throws Exception {
    ControllerRunner run = run(false);
    run.snapshot(new Snapshots().balance("A", 4_040).complete(4_000));
    Thread.currentThread().interrupt();
    assertThat(exitCode(run)).isEqualTo(ExitCode.INCONSISTENT);
  }

  @Test
  void interruptedOutranksIncomplete() throws Exception {
    ControllerRunner run = run(false);
    run.snapshot(new Snapshots().without(SnapshotStatus.INCOMPLETE, "no report from C"));
    Thread.currentThread().interrupt();
    assertThat(exitCode(run)).isEqualTo(ExitCode.TERMINATED);
  }

  @Test
  void refusesABankWithAnotherTotal() throws Exception {
    exitCode(run(false));
    assertThatThrownBy(() -> run(false).run(branches.of(3_000), null, options(1), new Interrupts()))
        .isInstanceOfSatisfying(
            ControllerException.class,
            e ->
                assertThat(ControllerHints.addTo(e, branches.of(3_000), null).hint())
                    .startsWith("to resume this bank"))
        .hasMessageContaining(": this bank holds $2,000, not $3,000");
  }

  @Test
  void hintsOnceWhileItWaitsForABranchAtAnotherAddress() {
    BankDefinition bank =
        BankDefinition.ofBranches(
            10, List.of(new Member("A", "127.0.0.2", 1)), branches.of(10).traffic());
    AtomicLong nanos = new AtomicLong();
    ControllerRunner run =
        new ControllerRunner(stream(out), stream(err), false, null, _ -> {}, nanos::get);
    ControllerSettings options = new ControllerSettings(1, Duration.ZERO, Duration.ofMillis(1), 1);
    assertThatThrownBy(() -> run.run(bank, null, options, new Interrupts()))
        .hasMessageStartingWith("no answer within");
    run.waiting(List.of("A"));
    assertThat(err()).noneMatch(line -> line.startsWith("hint: "));
    nanos.set(Duration.ofSeconds(3).toNanos());
    run.waiting(List.of("A"));
    run.waiting(List.of("A"));
    assertThat(err())
        .filteredOn(line -> line.startsWith("hint: "))
        .singleElement()
        .asString()
        .contains("`./branch A 1 --bind 127.0.0.2`");
  }

  /** Simulates a pipe to {@code head -1}, which stops reading after the first line. */
  @Test
  void stopsQuietlyWhenNobodyReadsTheOutput() throws Exception {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int next) throws IOException {
            throw new IOException("Broken pipe");
          }
        };
    ControllerRunner run = new ControllerRunner(stream(closed), stream(err), false, null, _ -> {});
    ControllerSettings endless =
        new ControllerSettings(null, Duration.ofHours(1), SocketBank.TIMEOUT, 1);
    assertThat(run.run(branches.of(2_000), null, endless, new Interrupts())).isEqualTo(ExitCode.OK);
    assertThat(err()).last().asString().startsWith("1 snapshot: 1 exact, ");
  }

  @Test
  void otherCommandsFindTheBankWhileItRuns(@TempDir Path directory) throws Exception {
    RunningBanks banks = new RunningBanks(directory);
    ControllerRunner run = new ControllerRunner(stream(out), stream(err), false, banks, _ -> {});
    run.running(branches.of(2_000), false);
    assertThat(banks.list())
        .singleElement()
        .satisfies(running -> assertThat(running.bank().members()).isEqualTo(branches.members()));
    assertThat(exitCode(run)).isEqualTo(ExitCode.OK);
    assertThat(banks.list()).isEmpty();
  }

  @Test
  void runsABankEvenIfItCannotBeRegistered(@TempDir Path directory) throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    ControllerRunner run =
        new ControllerRunner(stream(out), stream(err), false, new RunningBanks(file), _ -> {});
    assertThat(exitCode(run)).isEqualTo(ExitCode.OK);
    assertThat(err())
        .contains(
            "other commands can find this bank only with --bank: "
                + file
                + " is not a"
                + " directory");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "4000 | 4 | 4 branches connected · $1,000 each",
        "4001 | 4 | 4 branches connected · $1,000 each, $1 more for the first",
        "4003 | 4 | 4 branches connected · $1,000 each, $1 more for the first 3",
        "7    | 1 | 1 branch connected · $7 each",
        "0    | 2 | 2 branches connected · $0 each"
      })
  void printsTheShareOfEachBranch(long total, int count, String line) {
    run(false).running(bank(total, count), false);
    assertThat(err()).containsExactly(line);
  }

  @Test
  void saysThatABankWasAlreadyRunning() {
    run(false).running(bank(4_000, 4), true);
    assertThat(err()).containsExactly("4 branches connected · resuming their bank of $4,000");
  }

  private static BankDefinition bank(long total, int count) {
    List<Member> members =
        IntStream.rangeClosed(1, count).mapToObj(i -> new Member("B" + i, "h", i)).toList();
    return BankDefinition.ofBranches(total, members, SocketBank.TRAFFIC);
  }

  @Test
  void printsOnceWhichBranchesItWaitsFor() {
    ControllerRunner run = run(false);
    run.waiting(List.of("A", "B"));
    run.waiting(List.of("A", "B"));
    run.waiting(List.of("B"));
    assertThat(err()).containsExactly("waiting for A, B", "waiting for B");
  }

  @Test
  void saysWithoutATerminalWhatASnapshotWaitsFor() {
    SnapshotProgress progress = run(false).taking();
    for (int arrived = 0; arrived < 3; arrived++) {
      progress.markers(SnapshotId.parse("A.1.1"), arrived, 6, List.of("C"));
    }
    assertThat(err()).containsExactly("waiting for C");
  }
}
