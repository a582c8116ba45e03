package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several branches share one process and one port. */
@Tag("long")
class SharedProcessIT {

  @TempDir private Path directory;

  private final List<Program> programs = new ArrayList<>();

  @AfterEach
  void close() {
    programs.forEach(Program::close);
  }

  private Program start(String... arguments) throws IOException {
    Program program = Program.start(directory, arguments);
    programs.add(program);
    return program;
  }

  private Program host(String names, int port, String data, String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("branch", names, "" + port, "--data", data));
    arguments.addAll(List.of(options));
    return start(arguments.toArray(String[]::new));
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

  private void takeExactSnapshots(String total, int count, String... more) {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--count",
                "" + count,
                "--every",
                "5ms",
                "--delay",
                "0ms..40ms",
                "--timeout",
                "180s")); // On a busy machine, 64 branches need a minute.
    options.addAll(List.of(more));
    CommandResult controller = controller(total, options.toArray(String[]::new));
    assertThat(controller.exitCode()).as("%s", controller).isZero();
    assertThat(controller.out().lines())
        .filteredOn(line -> line.endsWith("✓ exact"))
        .hasSize(count);
    assertThat(controller.err()).doesNotContain(", 0 with money in flight");
  }

  private static void kill(Program host) throws InterruptedException {
    host.process().destroyForcibly().waitFor();
  }

  @Test
  void branchesInTwoProcessesFormABankWithALogEach() throws Exception {
    Program one = host("A,C", 0, "one", "--log", "log");
    Program two = host("B,D", 0, "two", "--log", "log", "--quiet");
    int portOfOne = one.port();
    writeFile("A,C 127.0.0.1 " + portOfOne, "B,D localhost " + two.port());
    takeExactSnapshots("4001", 3);
    String listening = " listening on %d, process %d, ".formatted(portOfOne, one.process().pid());
    assertThat(one.err())
        .startsWith(
            "A%swaiting for controller".formatted(listening),
            "C%swaiting for controller".formatted(listening))
        .contains("A joined a bank with 4 branches and a total of $4,001. Balance: $1,001");
    one.awaitErr("A sent \\$\\d+ to C\\..*").awaitErr("C received \\$\\d+ from A\\..*");
    one.awaitErr("A sent \\$\\d+ to D\\..*").awaitErr("C received \\$\\d+ from B\\..*");

    kill(one);
    Program again = host("A,C", portOfOne, "one", "--log", "log");
    again.awaitErr("C listening on .*, resuming");
    takeExactSnapshots("4001", 3);
    assertThat(again.signal("TERM").exitCode()).isEqualTo(ExitCode.TERMINATED);
    assertThat(two.signal("INT").exitCode()).isEqualTo(ExitCode.INTERRUPTED);
    assertThat(again.err())
        .filteredOn(line -> line.matches("[AC] stopped\\. Balance: \\$[\\d,]+"))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("A "), line -> assertThat(line).startsWith("C "));
    assertLogsProveSnapshots();
  }

  private void assertLogsProveSnapshots() {
    List<String> command = new ArrayList<>(List.of("check"));
    List.of("A", "B", "C", "D")
        .forEach(name -> command.add(directory.resolve("log." + name).toString()));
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
    int port = host("A,B", 0, "data").port();
    writeFile("A,X 127.0.0.1 " + port);
    CommandResult controller = controller("2000", "--timeout", "30s");
    assertThat(controller.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(controller.err()).endsWith("X (127.0.0.1:%d): this is branch A\n".formatted(port));
  }

  /**
   * A and B run in the same process, with copied data. If C refuses one of them, the whole process
   * must stop.
   */
  @Test
  void theProcessStopsWhenOneOfItsBranchesMustStop() throws Exception {
    Program host = host("A,B", 0, "data");
    int port = host.port();
    Program other = host("C", 0, "other");
    writeFile("A,B 127.0.0.1 " + port, "C 127.0.0.1 " + other.port());
    CommandResult init = controller("3000", "--count", "1", "--every", "1h");
    assertThat(init.exitCode()).isZero();
    awaitQuiet(port);
    kill(host);
    copy("data", "clone");
    host = host("A,B", port, "data");
    awaitQuiet(port);
    kill(host);
    Program clone = host("A,B", port, "clone");
    assertThat(clone.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(clone.err())
        .last()
        .asString()
        .matches("cutline branch: [AB] stops: .*: the refused process is a second copy.*");
  }

  private void awaitQuiet(int port) {
    await()
        .atMost(SocketBank.TIMEOUT)
        .until(() -> {
          return CommandResult.run("status", "--bank", "127.0.0.1:" + port, "--json")
                  .out()
                  .split("\"connected\":2,\"peers\":2,\"openSnapshots\":\\[]", -1)
                  .length
              == 4;
        });
  }

  private void copy(String from, String to) throws IOException {
    Path source = directory.resolve(from);
    try (Stream<Path> files = Files.walk(source)) {
      files
          .filter(Files::isRegularFile)
          .forEach(file -> copy(file, directory.resolve(to).resolve(source.relativize(file))));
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

  @Test
  @Tag("endurance")
  void sixtyFourBranchesOnFourHosts() throws Exception {
    List<String> lines = new ArrayList<>();
    for (int host = 0; host < 4; host++) {
      int number = host;
      String names =
          IntStream.range(0, 16)
              // Interleave the names, so that each process has connections to all other processes.
              .mapToObj(branch -> "P%02d".formatted(4 * branch + number))
              .collect(Collectors.joining(","));
      Program program = start("branch", names, "0", "--store", "memory", "--quiet");
      lines.add(names + " 127.0.0.1 " + program.port());
    }
    writeFile(lines.toArray(String[]::new));
    takeExactSnapshots("64000", 5);
  }
}
