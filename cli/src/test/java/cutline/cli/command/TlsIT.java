package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.CommandResult;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class TlsIT {

  @TempDir private static Path authority;
  @TempDir private Path directory;

  private final List<Program> programs = new ArrayList<>();

  @BeforeAll
  static void certify() {
    String to = authority.toString();
    CommandResult made =
        CommandResult.run("certificates", "A", "B", "controller", "bob", "--to", to);
    assertThat(made.exitCode()).isZero();
    assertThat(made.out().lines())
        .containsExactly(
            to + "/A: for A, with the role view, valid for 90 days",
            to + "/B: for B, with the role view, valid for 90 days",
            to + "/controller: for controller, with the role administer, valid for 90 days",
            to + "/bob: for bob, with the role view, valid for 90 days");
  }

  @AfterEach
  void end() {
    programs.forEach(Program::close);
  }

  private Program start(String... arguments) throws IOException {
    Program program = Program.start(directory, arguments);
    programs.add(program);
    return program;
  }

  private static String of(String name) {
    return authority.resolve(name).toString();
  }

  private static void assertFails(int exitCode, String why, String... arguments) {
    CommandResult result = CommandResult.run(arguments);
    assertThat(result.exitCode()).isEqualTo(exitCode);
    assertThat(result.err() + result.out()).contains(why);
  }

  @ParameterizedTest
  @ValueSource(strings = {"tcp", "udp"})
  void onlyCertificatesWithTheRoleControlABank(String transport) throws Exception {
    Program a =
        start(
            "branch", "A", "0", "--bind", "127.0.0.1", "--tls", of("A"), "--transport", transport);
    Program b =
        start(
            "branch", "B", "0", "--bind", "127.0.0.1", "--tls", of("B"), "--transport", transport);
    Path file = directory.resolve("branches.txt");
    Files.write(file, List.of("A 127.0.0.1 " + a.port(), "B 127.0.0.1 " + b.port()));

    String[] controller = {
      "controller", "2000", "" + file, "--count", "1", "--transport", transport, "--tls", of("bob")
    };
    assertFails(ExitCode.CONFIGURATION, "bob lacks the administer role", controller);
    controller[8] = of("controller");
    assertThat(CommandResult.run(controller).exitCode()).isZero();
    a.awaitErr("20\\S+Z A: controller \\(127.0.0.1:\\d+\\) asked to distribute \\$2,000");
    a.awaitErr("A refused bob .*, who asked to distribute \\$2,000: bob lacks the administer role");

    String member = "127.0.0.1:" + a.port();
    String[] snapshot = {
      "snapshot", "--bank", member, "--transport", transport, "--tls", of("bob")
    };
    assertFails(ExitCode.INCOMPLETE, "bob lacks the operate role", snapshot);
    snapshot[6] = of("controller");
    assertThat(CommandResult.run(snapshot).exitCode()).isZero();
    String[] plain = {"status", "--bank", member, "--transport", transport, "--timeout", "1s"};
    assertFails(ExitCode.NETWORK, "127.0.0.1:", plain);
  }

  @Test
  void clientsFindTheirCertificatesNextToTheConfiguration() throws Exception {
    Files.createSymbolicLink(directory.resolve("certificates"), authority);
    List<Integer> ports = FreePorts.some(2);
    Files.writeString(
        directory.resolve("config.json"),
        """
        {"clients": [{"id": "A", "host": "127.0.0.1", "port": %d},
                     {"id": "B", "host": "127.0.0.1", "port": %d}],
         "probability": 0, "tls": "certificates"}
        """
            .formatted(ports.getFirst(), ports.getLast()));
    Map<String, String> environment = Map.of("CUTLINE_TLS", "certificates/bob");
    Program a = Program.start(directory, environment, Program.command("client", "A"));
    programs.add(a);
    Program b = start("client", "B");
    a.awaitErr("Client A of 2 listening on 127.0.0.1:.*");
    a.awaitErr("Client B is online\\.");
    b.type("snapshot", "exit");
    assertThat(b.exitCode()).isZero();
    assertThat(b.out()).endsWith("Total: $2,000 of $2,000 ✓ exact");
  }
}
