package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real branches log what they do, in their terminals and in their event logs. */
@Tag("long")
class BranchLogsIT {

  @TempDir private Path directory;

  private final List<Program> programs = new ArrayList<>();

  @AfterEach
  void close() {
    programs.forEach(Program::close);
  }

  private Program branch(String name, int port) throws IOException {
    Program program =
        Program.start(directory, "branch", name, "" + port, "--data", name, "--log", "log." + name);
    programs.add(program);
    return program;
  }

  private void writeFile(String... lines) throws IOException {
    Files.writeString(directory.resolve("branches.txt"), String.join("\n", lines));
  }

  private CommandResult controller(String total, String... options) {
    List<String> arguments = new ArrayList<>(List.of("controller", total));
    arguments.add(directory.resolve("branches.txt").toString());
    arguments.addAll(List.of("--interval", "100ms"));
    arguments.addAll(List.of(options));
    return CommandResult.run(arguments.toArray(String[]::new));
  }

  private void takeExactSnapshots(String total, int count) {
    CommandResult controller =
        controller(total, "--count=" + count, "--every=5ms", "--delay=0ms..40ms", "--timeout=180s");
    assertThat(controller.exitCode()).as("%s", controller).isZero();
    assertThat(controller.out().lines())
        .filteredOn(line -> line.endsWith("✓ exact"))
        .hasSize(count);
    assertThat(controller.err()).doesNotContain(", 0 with money in flight");
  }

  @Test
  void theLogsOfABankProveItsSnapshotsAcrossAKill() throws Exception {
    Program a = branch("A", FreePorts.one());
    Program b = branch("B", 0);
    int port = a.port();
    writeFile("A 127.0.0.1 " + port, "B localhost " + b.port());
    takeExactSnapshots("4001", 3);
    assertThat(a.err())
        .startsWith(
            "A listening on %d, at 127.0.0.1 (this machine only), process %d, waiting for controller"
                .formatted(port, a.process().pid()))
        .contains("A joined a bank with 2 branches and a total of $4,001. Balance: $2,001");
    a.awaitErr("A sent \\$\\d+ to B\\..*").awaitErr("A received \\$\\d+ from B\\..*");

    a.process().destroyForcibly().waitFor();
    Program again = branch("A", port);
    again.awaitErr("A resumed .*");
    b.awaitErr("A is offline\\.");
    takeExactSnapshots("4001", 3);

    await()
        .atMost(SocketBank.TIMEOUT)
        .untilAsserted(() ->
            assertThat(b.err())
                .filteredOn(line -> line.startsWith("A is "))
                .containsExactly("A is online.", "A is offline.", "A is online."));
    assertThat(again.signal("TERM").exitCode()).isEqualTo(ExitCode.TERMINATED);
    assertThat(b.signal("INT").exitCode()).isEqualTo(ExitCode.INTERRUPTED);
    assertThat(again.err())
        .filteredOn(line -> line.matches("A stopped\\. Balance: \\$[\\d,]+"))
        .hasSize(1);
    assertLogsProveSnapshots();
  }

  private void assertLogsProveSnapshots() {
    List<String> command = new ArrayList<>(List.of("check"));
    List.of("A", "B").forEach(name -> command.add(directory.resolve("log." + name).toString()));
    CommandResult check = CommandResult.run(command.toArray(String[]::new));
    // A killed process might not have logged its last events. Snapshots that depend on these events
    // can't be proven consistent.
    assertThat(check.exitCode()).as("%s", check).isIn(ExitCode.OK, ExitCode.INCOMPLETE);
    assertThat(check.out().lines())
        .filteredOn(line -> line.endsWith("✓ consistent"))
        .hasSizeBetween(3, 6);
  }

  @Test
  void namesABranchThatIsNotAtItsAddress() throws Exception {
    int port = branch("A", 0).port();
    writeFile("X 127.0.0.1 " + port);
    CommandResult controller = controller("2000", "--timeout", "30s");
    assertThat(controller.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(controller.err()).endsWith("X (127.0.0.1:%d): this is branch A\n".formatted(port));
  }
}
