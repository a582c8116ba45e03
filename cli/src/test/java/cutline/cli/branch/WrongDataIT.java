package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that no money is created or lost if data directories are copied, swapped, or replaced with
 * old copies.
 */
@SuppressWarnings("NullAway.Init") // Each test sets the fields when it starts its bank.
@Tag("long")
class WrongDataIT {

  private static final String IDLE = "24h";
  private static final String BUSY = "10ms";

  @TempDir private Path directory;
  private final List<Program> programs = new ArrayList<>();
  private Program a;
  private Program b;
  private int portOfA;
  private int portOfB;

  private void startBank(String every) throws Exception {
    portOfA = FreePorts.one();
    portOfB = FreePorts.one();
    a = branch("A", portOfA, "data/A");
    b = branch("B", portOfB, "data/B");
    a.port();
    b.port();
    Files.writeString(
        directory.resolve("branches.txt"),
        "A 127.0.0.1 %d\nB 127.0.0.1 %d\n".formatted(portOfA, portOfB));
    takeExactSnapshots(every);
  }

  @AfterEach
  void close() {
    programs.forEach(Program::close);
  }

  private Program start(String... arguments) throws IOException {
    Program program = Program.start(directory, arguments);
    programs.add(program);
    return program;
  }

  private Program branch(String name, int port, String data) throws IOException {
    return start("branch", name, "" + port, "--quiet", "--data", data);
  }

  private void takeExactSnapshots(String every) {
    CommandResult controller =
        CommandResult.run(
            "controller",
            "4000",
            directory.resolve("branches.txt").toString(),
            "--every",
            every,
            "--delay",
            "20ms",
            "--interval",
            "100ms",
            "--count",
            "3");
    assertThat(controller.exitCode()).as("%s", controller).isZero();
    assertThat(controller.out().lines())
        .filteredOn(line -> line.endsWith("4,000  ✓ exact"))
        .hasSize(3);
  }

  private static void kill(Program branch) throws InterruptedException {
    branch.process().destroyForcibly().waitFor();
  }

  private void copy(String from, String to) throws IOException {
    Path source = directory.resolve(from);
    try (Stream<Path> files = Files.walk(source)) {
      files.forEach(file -> copy(file, directory.resolve(to).resolve(source.relativize(file))));
    }
  }

  private static void copy(Path file, Path to) {
    try {
      Files.createDirectories(to.getParent());
      Files.copy(file, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitQuiet() {
    await()
        .atMost(SocketBank.TIMEOUT)
        .until(() -> {
          CommandResult status =
              CommandResult.run("status", "--bank", "127.0.0.1:" + portOfB, "--json");
          return status.out().split("\"connected\":1,\"peers\":1,\"openSnapshots\":\\[]", -1).length
              == 3;
        });
  }

  /**
   * The copy and the original have the same state. B can tell them apart only because it has
   * connected to the original since the copy was made.
   */
  @Test
  void theSecondProcessWithTheSameDataStaysOut() throws Exception {
    startBank(IDLE);
    awaitQuiet();
    kill(a);
    copy("data/A", "clone");
    a = branch("A", portOfA, "data/A");
    awaitQuiet();
    kill(a);
    for (int start = 0; start < 2; start++) {
      Program clone = branch("A", portOfA, "clone");
      clone.awaitErr("A was started from an old copy .*: B remembers an incarnation of A that .*");
      assertThat(CommandResult.run("status", "--bank", "127.0.0.1:" + portOfB).out())
          .contains(":" + portOfA + "  stale  ");
      kill(clone);
    }
    a = branch("A", portOfA, "data/A");
    takeExactSnapshots(IDLE);
  }

  /**
   * While the original is connected, the other branches refuse the old copy. After the original has
   * stopped, they notice that the copy is out of date.
   */
  @Test
  void anOldCopyOfTheDataIsIsolated() throws Exception {
    startBank(BUSY);
    kill(a);
    copy("data/A", "old");
    a = branch("A", portOfA, "data/A");
    a.port();
    takeExactSnapshots(BUSY);
    Program old = branch("A", 0, "old");
    old.port();
    takeExactSnapshots(BUSY);
    assertThat(a.process().isAlive()).isTrue();
    kill(a);
    old.awaitErr("A was started from an old copy of its state and has closed all connections: .*");
    Program snapshot =
        start("snapshot", "--bank", "127.0.0.1:" + portOfB, "--from", "B", "--timeout", "3s");
    assertThat(snapshot.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
    assertThat(snapshot.out()).noneMatch(line -> line.contains("exact"));
    kill(old);
    a = branch("A", portOfA, "data/A");
    a.port();
    takeExactSnapshots(BUSY);
  }

  @Test
  void aDirectoryBelongsToOneBranchOneProcessAndOneTransport() throws Exception {
    Path data = directory.resolve("data");
    a = branch("A", 0, data.toString());
    Path file = Files.writeString(directory.resolve("one.txt"), "A 127.0.0.1 " + a.port());
    assertThat(CommandResult.run("controller", "9", file.toString(), "--count", "1").exitCode())
        .isZero();
    assertRefused(
        CommandResult.run("branch", "A", "0", "--data", data.toString()),
        " is already in use by another process; stop that process first,"
            + " or choose another directory");
    kill(a);
    assertRefused(
        CommandResult.run("branch", "B", "0", "--data", data.toString()),
        ": it belongs to branch A, not B\nhint: choose another directory with --data");
    assertRefused(
        CommandResult.run("branch", "A", "0", "--data", data.toString(), "--transport", "udp"),
        ": it belongs to a bank that uses TCP\nhint: use --transport tcp, or choose another directory"
            + " with --data");
  }

  private void assertRefused(CommandResult branch, String why) {
    assertThat(branch.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(branch.err()).isEqualTo("cutline branch: " + directory.resolve("data") + why + "\n");
  }
}
