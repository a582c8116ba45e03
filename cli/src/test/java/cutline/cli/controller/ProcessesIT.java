package cutline.cli.controller;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.operations.TransportProtocol;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProcessesIT {

  @TempDir private Path directory;
  private final List<Program> programs = new ArrayList<>();

  @AfterEach
  void close() {
    programs.forEach(Program::close);
  }

  private Program start(String... arguments) throws IOException {
    return start(Map.of(), Program.command(arguments));
  }

  private Program start(Map<String, String> environment, List<String> command) throws IOException {
    Program program = Program.start(directory, environment, command);
    programs.add(program);
    return program;
  }

  private String file(String... branches) throws IOException {
    return Files.write(directory.resolve("branches.txt"), List.of(branches)).toString();
  }

  private String file(SocketBank bank) throws IOException {
    return file(
        bank.members().stream()
            .map(member -> "%s %s %d".formatted(member.name(), member.host(), member.port()))
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @EnumSource
  void branchesFormABankAndResumeAfterAKill(TransportProtocol protocol) throws Exception {
    String[] transport = {"--transport", protocol.word()};
    int portOfB = FreePorts.one();
    Program a = start("branch", "A", "0", transport[0], transport[1]);
    Program b = start("branch", "B", "" + portOfB, transport[0], transport[1]);
    assertThat(a.port() + b.port()).isPositive();
    assertThat(a.err().getFirst())
        .matches(
            "A listening on %s, at 127.0.0.1 \\(this machine only\\), process %d, waiting for controller"
                .formatted(
                    protocol == TransportProtocol.TCP ? "\\d+" : "\\d+ \\(UDP\\)",
                    a.process().pid()));
    String file = file("A 127.0.0.1 " + a.port(), "B localhost " + portOfB);
    CommandResult controller =
        CommandResult.run(
            "controller",
            "2001",
            file,
            "--count",
            "3",
            "--every",
            "10ms",
            "--delay",
            "300ms",
            "--interval",
            "300ms",
            transport[0],
            transport[1]);
    assertThat(controller.exitCode()).as("%s", controller).isZero();
    assertThat(controller.out().lines()).filteredOn(line -> line.endsWith("✓ exact")).hasSize(3);
    assertThat(a.err())
        .contains("A joined a bank with 2 branches and a total of $2,001. Balance: $1,001");
    assertThat(controller.out()).containsPattern("from . to .");
    a.awaitErr("A sent \\$\\d+ to B. Balance: \\$[\\d,]+");
    a.awaitErr("A received \\$\\d+ from B. Balance: \\$[\\d,]+");

    b.process().destroyForcibly().waitFor();
    start("branch", "B", "" + portOfB, transport[0], transport[1])
        .awaitErr("B listening on .*, process \\d+");
    CommandResult snapshot =
        CommandResult.run("snapshot", "--bank", "localhost:" + portOfB, transport[0], transport[1]);
    assertThat(snapshot.out()).as("%s", snapshot).endsWith("2,001  ✓ exact\n");

    assertThat(a.signal("TERM").exitCode()).isEqualTo(ExitCode.TERMINATED);
    assertThat(a.err().getLast()).matches("A stopped\\. Balance: \\$[\\d,]+");
    assertThat(a.out()).isEmpty();
  }

  /** Each loopback address stands for a machine. Only Linux has several by default. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void branchesAreFoundAtTheirAddresses() throws Exception {
    Program a = start("branch", "A", "0", "--bind", "127.0.0.2", "--insecure", "--quiet");
    Program b = start("branch", "B", "0", "--bind", "127.0.0.3", "--insecure");
    String file = file("A 127.0.0.2 " + a.port(), "B 127.0.0.3 " + b.port());
    CommandResult controller = CommandResult.run("controller", "2000", file, "--count", "1");
    assertThat(controller.out()).as("%s", controller).endsWith("$2,000  ✓ exact\n");
    b.awaitErr("◆ .* B finished its part.*");
    assertThat(a.err()).as("with --quiet").noneMatch(line -> line.contains("◆"));
  }

  @Tag("long")
  @Test
  void branchesJoinAndLeaveByStartingANewBankFromASnapshot() throws Exception {
    String archive = "--archive=" + directory.resolve("archive");
    String old = file(branch("A", "old"), branch("B", "old"));
    CommandResult first =
        CommandResult.run(
            "controller",
            "2001",
            old,
            archive,
            "--count=1",
            "--every=5ms",
            "--delay=500ms",
            "--interval=300ms");
    assertThat(first.out()).containsPattern("from . to .");
    String next = file(branch("A", "new"), branch("C", "new"));
    String from = "--from=" + first.out().split(" ", 3)[1];
    assertThat(CommandResult.run("controller", "2001", next, archive, from).err())
        .contains("--heir B=A");
    assertThat(
            CommandResult.run("controller", "2001", next, archive, from, "--heir=B=A", "--heir=B=C")
                .err())
        .contains("B can have only one --heir");
    CommandResult second =
        CommandResult.run("controller", "2001", next, archive, from, "--heir=B=C", "--count=1");
    assertThat(second.out()).as("%s", second).endsWith("2,001  ✓ exact\n");
  }

  private String branch(String name, String bank) throws Exception {
    return name + " 127.0.0.1 " + start("branch", name, "0", "--data", bank + name).port();
  }

  @Tag("long")
  @Test
  void aBranchWhoseLogIsNotReadKeepsWorking() throws Exception {
    Process unread =
        new ProcessBuilder(Program.command("branch", "A", "0"))
            .directory(directory.toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader log = unread.errorReader()) {
      int portOfA = Integer.parseInt(log.readLine().replaceAll("\\D*(\\d+).*", "$1"));
      Program b = start("branch", "B", "0", "--quiet");
      // This controller causes far more log lines than fit into the pipe and the branch's buffer.
      CommandResult controller =
          CommandResult.run(
              "controller",
              "2000",
              file("A 127.0.0.1 " + portOfA, "B 127.0.0.1 " + b.port()),
              "--every",
              "0ms",
              "--delay",
              "0ms",
              "--interval",
              "20ms",
              "--count",
              "30");
      assertThat(controller.exitCode()).as("%s", controller).isZero();
      unread.toHandle().destroy();
      assertThat(unread.waitFor(SocketBank.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(unread.exitValue()).isEqualTo(ExitCode.TERMINATED);
    } finally {
      unread.destroyForcibly();
    }
  }

  /**
   * The process runs with a German locale, because the output must look the same in every locale.
   */
  @Test
  @Tag("long")
  void aControllerTakesSnapshotsUntilItIsInterrupted() throws Exception {
    try (SocketBank bank = new SocketBank(2)) {
      Map<String, String> german =
          Map.of("LC_ALL", "C", "JAVA_TOOL_OPTIONS", "-Duser.language=de -Duser.country=DE");
      Program controller =
          start(german, Program.command("controller", "2001", file(bank), "--interval", "10ms"));
      controller.awaitOut(".* \\$2,001  ✓ exact");
      assertThat(controller.signal("INT").exitCode()).isEqualTo(ExitCode.INTERRUPTED);
      assertThat(controller.err())
          .contains("2 branches connected · $1,000 each, $1 more for the first")
          .last()
          .asString()
          .matches("[\\d,]+ snapshots?: [\\d,]+ exact, [\\d,]+ with money in flight");
    }
  }

  /** A script must be able to tell from the exit code that results are missing. */
  @Test
  @Tag("long")
  void losingResultsIsAFailure() throws Exception {
    try (SocketBank bank = new SocketBank(1)) {
      List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" >/dev/full", "sh"));
      command.addAll(Program.command("controller", "2000", file(bank)));
      Program full = start(Map.of(), command);
      assertThat(full.exitCode()).isEqualTo(ExitCode.NETWORK);
      assertThat(full.err())
          .last()
          .asString()
          .startsWith("cutline: results were lost, because writing to standard output failed: ");
    }
  }

  @Test
  @Tag("long")
  void theSecondSignalStopsTheProcessAtOnce() throws Exception {
    Program ignorer = start(Map.of(), Program.command(InterruptIgnorer.class)).awaitOut("ready");
    ignorer.signal("INT").awaitOut("still running after 130");
    assertThat(ignorer.signal("TERM").exitCode()).isEqualTo(ExitCode.TERMINATED);
  }

  @Tag("long")
  @Test
  void aControllerOutwaitsItsHint() throws Exception {
    int port = FreePorts.one();
    Program controller = start("controller", "9", file("A 127.0.0.1 " + port), "--count", "1");
    controller.awaitErr("waiting for A").awaitErr("hint: start each branch, .*");
    start("branch", "A", "" + port);
    assertThat(controller.exitCode()).as("%s", controller.err()).isZero();
  }

  @Tag("long")
  @Test
  void aBranchMayMoveToAnotherAddress() throws Exception {
    String portOfA = "" + FreePorts.one();
    Program a = start("branch", "A", portOfA);
    for (int port : FreePorts.some(2)) {
      Program b = start("branch", "B", "" + port, "--data", "B");
      String file = file("A 127.0.0.1 " + a.port(), "B 127.0.0.1 " + b.port());
      CommandResult controller = CommandResult.run("controller", "2000", file, "--count", "1");
      assertThat(controller.out()).as("%s", controller).endsWith("✓ exact\n");

      a.close();
      a = start("branch", "A", portOfA).awaitErr("A sent .*");
      assertThat(CommandResult.run("snapshot", "--bank", "localhost:" + a.port()).out())
          .endsWith("✓ exact\n");
      b.close();
    }
  }
}
