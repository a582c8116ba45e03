package cutline.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Program;
import cutline.cli.testing.Tmux;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DemoTerminalIT {

  private static final String EXACT = "total +\\$4,000  ✓ exact$";

  @TempDir private Path directory;

  private Tmux start(String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("demo", "--branches", "2", "--seed", "7"));
    arguments.addAll(List.of("--every", "50ms", "--web", "off"));
    arguments.addAll(List.of(options));
    Map<String, String> environment =
        Map.of("CUTLINE_RUNTIME_DIR", directory.resolve("run").toString());
    Tmux started =
        Tmux.start(
            80, 24, directory, environment, Program.command(arguments.toArray(String[]::new)));
    started.awaitLine("^Keys . Enter: ");
    started.awaitLine("^>$");
    return started;
  }

  private static void signal(Tmux tmux, String name, String signal) throws Exception {
    ProcessHandle branch =
        tmux.program()
            .descendants()
            .filter(each -> each.info().commandLine().orElse("").contains(" branch " + name + " "))
            .findFirst()
            .orElseThrow();
    assertThat(
            new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(signal, branch.pid()))
                .start()
                .waitFor())
        .isZero();
  }

  @Test
  void outputDoesNotDisturbTheLineBeingTyped() throws Exception {
    try (Tmux tmux = start("--delay", "500ms..500ms")) {
      assertThat(tmux.screen().subList(0, 2))
          .containsExactly(
              "Bank of 2 branches · total $4,000 · seed 7", " A $2,000   B $2,000   in flight $0");
      tmux.line("hlep").awaitLine("^No command 'hlep'\\. Did you mean help\\?$");
      signal(tmux, "B", "STOP"); // The snapshot can't end before this test has seen its progress.
      tmux.line("s").keys("s", "n", "a");
      tmux.awaitLine("^Snapshot A.1.1 from A   \\[#* *\\] markers \\d+/2   \\d+\\.\\d s");
      tmux.awaitLine("^> sna$");
      signal(tmux, "B", "CONT");
      tmux.awaitLine(EXACT);
      List<String> screen = tmux.awaitLine("^> sna$");
      assertThat(screen.stream().filter(line -> !line.isEmpty()).toList().getLast())
          .isEqualTo("> sna");
      assertThat(screen).noneMatch(line -> line.contains("[#"));
      assertThat(tmux.styled().lines()).anyMatch(line -> line.contains("\u001b[32m✓ exact"));
      tmux.line("pshot").line("quit").awaitLine("^\\(exit 0\\)$");
      assertThat(tmux.screen())
          .anyMatch(line -> line.startsWith("Snapshot B.1.1 from B took"))
          .contains(
              "Reproduce: ./cutline demo --branches 2 --seed 7 --every 50ms --web off"
                  + " --delay");
    }
  }

  @Test
  void theFirstCtrlCWaitsForSnapshotsAndTheSecondDoesNot() throws Exception {
    try (Tmux tmux = start("--delay", "1m..1m")) {
      tmux.line("s").awaitLine("markers \\d+/2   \\d+\\.\\d s$");
      tmux.keys("C-c").awaitLine("^Waiting for 1 snapshot\\. Press Ctrl-C to quit now\\.$");
      tmux.keys("C-c").awaitLine("^(\\^C)?\\(exit 130\\)$");
    }
  }

  @Test
  void aSnapshotWaitsForBranchesThatAreSlowToAnswer() throws Exception {
    try (Tmux tmux = start("--delay", "0s..1s")) {
      signal(tmux, "A", "STOP");
      signal(tmux, "B", "STOP");
      tmux.line("s");
      Thread.sleep(3_000); // Longer than the demo waits for a single answer.
      signal(tmux, "A", "CONT");
      signal(tmux, "B", "CONT");
      tmux.awaitLine(EXACT);
    }
  }

  @Test
  void linesTypedAtOnceAreCarriedOutInOrder() throws Exception {
    try (Tmux tmux = start("--delay", "0s..1s")) {
      List<String> keys = new ArrayList<>();
      for (int snapshot = 0; snapshot < 9; snapshot++) {
        keys.addAll(List.of("s", "Enter"));
      }
      keys.addAll(List.of("C-d"));
      tmux.keys(keys.toArray(String[]::new)).awaitLine("^\\(exit 0\\)$");
      List<String> history = tmux.history();
      assertThat(history.stream().filter(line -> line.matches(".*" + EXACT)).count())
          .as("exact snapshots in %s", history)
          .isBetween(8L, 9L);
    }
  }
}
