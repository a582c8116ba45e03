package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.operations.RunningBanks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class RunningBankProcessesIT {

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

  private Program ended(int exitCode, String... arguments) throws Exception {
    Program program = start(arguments);
    assertThat(program.exitCode()).as("%s: %s", program.out(), program.err()).isEqualTo(exitCode);
    return program;
  }

  @Test
  void findsABankWhileAnyOfItsProcessesRuns() throws Exception {
    Program a = start("branch", "A", "0", "--quiet");
    Program b = start("branch", "B", "0", "--quiet");
    Files.writeString(
        directory.resolve("branches.txt"),
        "A 127.0.0.1 %d\nB 127.0.0.1 %d\n".formatted(a.port(), b.port()));
    Program controller =
        start("controller", "2000", "branches.txt", "--interval", "1h", "--every", "20ms");
    controller.awaitOut(".*✓ exact");
    assertThat(ended(ExitCode.OK, "status").out()).hasSize(5);
    assertThat(ended(ExitCode.OK, "snapshot").out()).last().asString().endsWith("✓ exact");

    b.process().destroyForcibly().waitFor();
    assertThat(ended(ExitCode.INCOMPLETE, "status").out())
        .anyMatch(line -> line.matches("  A .* started .* 0/1 .*"))
        .anyMatch(line -> line.matches("  B .* not reachable \\(nothing is listening at .*\\)"))
        .last()
        .asString()
        .endsWith(" of $2,000, without B");
    Program incomplete = ended(ExitCode.INCOMPLETE, "snapshot", "--timeout", "3s");
    assertThat(incomplete.out())
        .singleElement()
        .asString()
        .matches("Snapshot A\\.1\\.\\d+  INCOMPLETE: no report from B\\. No total\\.");
    assertThat(incomplete.err()).isEmpty();
    assertThat(ended(ExitCode.INCOMPLETE, "snapshot", "--timeout", "3s", "--from", "B").out())
        .first()
        .asString()
        .startsWith("Snapshot INCOMPLETE: no answer from B (nothing is listening at ");

    assertThat(controller.signal("TERM").exitCode()).isEqualTo(ExitCode.TERMINATED);
    assertThat(ended(ExitCode.INCOMPLETE, "status").out()).hasSize(5);
    assertThat(a.signal("TERM").exitCode()).isEqualTo(ExitCode.TERMINATED);
    assertThat(ended(ExitCode.NETWORK, "status").err())
        .containsExactly(
            "cutline status: you are not running a bank here: start one with `./cutline demo`,"
                + " or give the address of any bank member with --bank HOST:PORT");
  }

  /** Modification times can be wrong, so they must not decide which data is deleted. */
  @Test
  void keepsTheDataOfARunningProcess() throws Exception {
    String client = "{'clients': [{'id': 1, 'host': '127.0.0.1', 'port': %d}]}";
    Files.writeString(
        directory.resolve("config.json"), client.replace('\'', '"').formatted(FreePorts.one()));
    try (Program program = Program.start(directory, "client", "1")) {
      program.awaitErr("Client 1 of 1 listening .*");
      Path all = Program.runtime(directory);
      Path running = all.resolve("" + program.process().pid());
      // The client registers its bank a moment after it has started to listen.
      await().atMost(SocketBank.TIMEOUT).until(() -> Files.exists(running.resolve("bank")));
      Files.setLastModifiedTime(running, FileTime.from(Instant.EPOCH));
      assertThat(new RunningBanks(all).list()).hasSize(1);
      assertThat(running).exists();
    }
  }
}
