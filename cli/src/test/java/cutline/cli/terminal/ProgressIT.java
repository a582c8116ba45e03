package cutline.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.BankAddress;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.cli.testing.Tmux;
import cutline.operations.RunningBanks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ProgressIT {

  /**
   * Channels are FIFO, so slow transfers also delay the markers behind them, and snapshots take
   * seconds.
   */
  private static final TrafficSettings SLOW =
      TrafficSettings.irregular(
          Duration.ofMillis(20),
          new DurationRange(Duration.ofMillis(2_500), Duration.ofMillis(3_000)),
          10,
          7);

  @TempDir private Path directory;

  private Tmux inTerminal(String... arguments) throws Exception {
    return Tmux.start(
        100,
        24,
        directory,
        Map.of("CUTLINE_RUNTIME_DIR", Program.runtime(directory).toString()),
        Program.command(arguments));
  }

  @Test
  void aSnapshotShowsItsProgressOnlyOnATerminalAndErasesIt() throws Exception {
    try (SocketBank branches = new SocketBank(3)) {
      BankDefinition bank = BankDefinition.ofBranches(4_000, branches.members(), SLOW);
      branches.takeExact(bank, 1);
      String member = "127.0.0.1:" + bank.members().getFirst().port();
      try (Tmux terminal = inTerminal("snapshot", "--bank", member);
          Program piped = Program.start(directory, "snapshot", "--bank", member)) {
        terminal.awaitLine("^\\[[# ]{12}] markers [0-6]/6   \\d+\\.\\d s$");
        terminal.awaitLine("^\\(exit 0\\)$");
        List<String> history = terminal.history();
        assertThat(history).noneMatch(line -> line.contains("/6"));
        assertThat(history.getFirst())
            .matches("Snapshot B0\\.1\\.\\d from B0 took .* and 6 markers");
        assertThat(history).anyMatch(line -> line.endsWith("total      $4,000  ✓ exact"));

        assertThat(piped.exitCode()).isZero();
        assertThat(piped.err()).isEmpty();
        assertThat(piped.out()).last().asString().endsWith("✓ exact");
      }
    }
  }

  @Test
  void showsThatItWaitsForMembersAndCanBeInterrupted() throws Exception {
    try (SocketBank branches = new SocketBank(1);
        Program silent = Program.start(directory, "branch", "C", "0")) {
      BankDefinition bank = branches.of(1);
      branches.takeExact(bank, 1);
      List<Member> members = new ArrayList<>(bank.members());
      members.add(new Member("C", "127.0.0.1", silent.port()));
      silent.signal("STOP");
      RunningBanks banks = new RunningBanks(Program.runtime(directory));
      banks.add(new BankAddress(bank.id(), bank.total(), members, bank.order()));
      try (Tmux terminal = inTerminal("status")) {
        terminal.awaitLine("^\\[######      ] members 1/2   \\d+\\.\\d s$");
        terminal.keys("C-c").awaitLine("\\(exit 130\\)$");
        assertThat(terminal.history()).noneMatch(line -> line.contains("members"));
      }
    }
  }
}
