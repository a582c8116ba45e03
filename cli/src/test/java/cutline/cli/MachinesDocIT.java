package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Machines;
import cutline.cli.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands in docs/use/machines.md, and those that errors advise, on three machines. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class MachinesDocIT {

  private static final String UDP = " --transport udp";
  private static final String IN_BACKTICKS = "`(.+?)`";

  private final Machines machines;

  private record Step(String command, String machine) {}

  MachinesDocIT(@TempDir Path directory) {
    machines = new Machines(directory);
  }

  @BeforeEach
  void boot() throws Exception {
    machines.boot();
    machines.writeEverywhere("branches.txt", block("Branches", 0));
    machines.writeEverywhere("config.json", block("Clients", 0));
  }

  @AfterEach
  void end() {
    machines.close();
  }

  @Test
  void branchesOverTcp() throws Exception {
    List<Step> steps = steps("Branches", "");
    startBranches(steps);
    assertExact(steps.getLast());
  }

  @Test
  void branchesWithCertificates() throws Exception {
    String issue =
        block("With certificates", 0) + "cp -a certificates ../two; cp -a certificates ../three";
    assertThat(machines.on("one", issue).exitCode()).isZero();
    try (Program narrow =
        machines.on("one", "CUTLINE_TLS=certificates/A ./branch A 9000 --store memory")) {
      narrow.port();
      Program sockets = machines.on("one", "ss -Hltn");
      assertThat(sockets.exitCode()).isZero();
      assertThat(sockets.out()).singleElement().asString().contains("127.0.0.1");
    }
    List<Step> steps = steps("With certificates", "");
    startBranches(steps);
    assertExact(steps.getLast());
  }

  @Test
  void branchesOverUdpNeedTheRightAddresses() throws Exception {
    List<Step> steps = steps("Branches", UDP);
    Program c = startBranches(steps).getLast();
    assertThat(machines.on("three", "ip address add 10.25.2.3/24 dev eth0").exitCode()).isZero();
    String file = block("Branches", 0).replace("three", "10.25.2.3");
    machines.writeEverywhere("branches.txt", file);
    String bind = advice(steps.getLast(), "list the machine's IP address.* C .*( --bind [\\d.]+)");

    c.close();
    machines.on("three", steps.get(2).command() + bind).port();
    machines.writeEverywhere("branches.txt", file.replace("one", Machines.address("one")));
    assertExact(steps.getLast());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", UDP})
  void clients(String options) throws Exception {
    List<Program> clients = start(steps("Clients", options));
    Program first =
        clients.getFirst().awaitErr("Client 2 is online.").awaitErr("Client 3 is online.");
    clients.getLast().awaitErr("Client 2 is online.");
    first.type("snapshot").awaitOut("Total: \\$3,000 of \\$3,000 ✓ exact");
  }

  @Test
  void aMachinesOwnNameDoesNotCountAsLoopback() throws Exception {
    assertThat(error("one", "./branch A 9091 --insecure --bind one"))
        .contains("127.0.1.1", "leave out --bind");
    assertThat("./client 1 " + find(IN_BACKTICKS, error("one", "./client 1")))
        .isEqualTo(steps("Clients", "").getFirst().command());
  }

  @Test
  void theAdviceForANoexecDirectoryWorks() throws Exception {
    assertThat(machines.on("one", "mkdir tmp && mount -t tmpfs -o noexec none tmp").exitCode())
        .isZero();
    String branch = "CUTLINE_JAVA_OPTS=-Djava.io.tmpdir=$HOME/tmp ./branch A 9091";
    String advice = find(IN_BACKTICKS, error("one", branch));
    assertThat(error("one", branch + UDP)).contains(advice);
    assertThat(machines.on("one", advice + "; ./branch A 9091" + UDP).port()).isEqualTo(9091);
  }

  /** Also checks that a controller that is started too early advises one of these commands. */
  private List<Program> startBranches(List<Step> steps) throws Exception {
    List<Step> branches = steps.subList(0, 3);
    assertThat(branches).extracting(Step::command).contains(advice(steps.getLast(), IN_BACKTICKS));
    return start(branches);
  }

  private List<Program> start(List<Step> steps) throws IOException {
    List<Program> started = new ArrayList<>();
    for (Step step : steps) {
      started.add(machines.on(step.machine(), step.command()));
    }
    started.forEach(program -> program.awaitErr(".* listening on .*, at all addresses.*"));
    return started;
  }

  private void assertExact(Step step) throws Exception {
    Program controller = machines.on(step.machine(), step.command() + " --count 1 --timeout 4m");
    assertThat(controller.process().waitFor(Duration.ofMinutes(10))).isTrue();
    assertThat(String.join("\n", controller.out()))
        .as("%s", controller.err())
        .endsWith("$3,000  ✓ exact");
  }

  /** On a busy machine, a controller needs a longer timeout to find out what is wrong. */
  private String advice(Step controller, String regex) throws Exception {
    Pattern wanted = Pattern.compile(regex);
    String error = "";
    for (int seconds = 4; seconds <= 32 && !wanted.matcher(error).find(); seconds *= 2) {
      error = error(controller.machine(), controller.command() + " --timeout " + seconds + "s");
    }
    return find(regex, error);
  }

  private String error(String machine, String command) throws Exception {
    Program program = machines.on(machine, command);
    assertThat(program.exitCode()).isNotZero();
    return String.join("\n", program.err());
  }

  private static String find(String regex, String text) {
    Matcher found = Pattern.compile(regex).matcher(text);
    assertThat(found.find()).as("%s in %s", regex, text).isTrue();
    return found.group(1);
  }

  private static List<Step> steps(String heading, String options) throws IOException {
    return block(heading, 1)
        .lines()
        .map(line -> line.split(" +# on ", 2))
        .map(fields -> new Step(fields[0] + options, fields[1]))
        .toList();
  }

  /** Returns one of the code blocks after a heading of the guide. */
  private static String block(String heading, int index) throws IOException {
    String guide = Files.readString(Path.of("../docs/use/machines.md"));
    return guide.substring(guide.indexOf("## " + heading + "\n"))
        .split("```.*\n", -1)[2 * index + 1];
  }
}
