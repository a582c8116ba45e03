package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import cutline.cli.testing.Program;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Three network namespaces and a router, which need no privileges. Each machine has its own
 * directory and key. As on Debian, its own name means 127.0.1.1.
 */
final class Machines implements AutoCloseable {

  static final List<String> NAMES = List.of("one", "two", "three");

  private final Path directory;
  private final List<Program> programs = new ArrayList<>();
  private final List<Long> pids = new ArrayList<>();
  private long router;

  Machines(Path directory) {
    this.directory = directory;
  }

  static String address(String machine) {
    return "10.25.%d.2".formatted(NAMES.indexOf(machine));
  }

  void boot() throws Exception {
    Prerequisite.program("ip", "iproute2");
    Prerequisite.program("unshare", "util-linux");
    assumeTrue(
        start(directory, "unshare", "-rnm", "true").exitCode() == 0,
        "user namespaces are disabled");
    router = hold(directory, "unshare -rn", "echo 1 >/proc/sys/net/ipv4/ip_forward");
    for (String machine : NAMES) {
      Path home = Files.createDirectory(directory.resolve(machine));
      for (String launcher : List.of("branch", "client", "controller", "cutline")) {
        Files.createSymbolicLink(
            home.resolve(launcher), Path.of(Program.command(launcher).getFirst()));
      }
      List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
      NAMES.forEach(
          name -> hosts.add((name.equals(machine) ? "127.0.1.1" : address(name)) + " " + name));
      Files.write(home.resolve("hosts"), hosts);
      String setUp =
          """
          mount --bind hosts /etc/hosts
          ip link set lo up
          ip link add eth0 type veth peer name to%1$d netns %2$d
          nsenter -t %2$d -n sh -ec 'ip address add 10.25.%1$d.1/24 dev to%1$d; ip link set to%1$d up'
          ip address add 10.25.%1$d.2/24 dev eth0
          ip link set eth0 up
          ip route add default via 10.25.%1$d.1
          """
              .formatted(NAMES.indexOf(machine), router);
      pids.add(
          hold(
              home,
              "nsenter -t %d -U --preserve-credentials unshare -nm".formatted(router),
              setUp));
    }
  }

  /** Returns the id of a process that keeps new namespaces alive until its input ends. */
  private long hold(Path home, String unshare, String setUp) throws IOException {
    return start(
            home,
            "sh",
            "-c",
            "exec " + unshare + " sh -ec \"$0\"",
            setUp + "\necho ready; exec cat")
        .awaitOut("ready")
        .process()
        .pid();
  }

  /** Starts a line in a machine's shell. */
  Program on(String machine, String line) throws IOException {
    return start(
        directory.resolve(machine),
        "nsenter",
        "-t",
        "" + pids.get(NAMES.indexOf(machine)),
        "-U",
        "-n",
        "-m",
        "--preserve-credentials",
        "sh",
        "-c",
        "cd && " + line);
  }

  /** Makes the router drop all packets from and to a machine, or pass them again. */
  void isolate(String machine, boolean isIsolated) throws Exception {
    String rules =
        "ip rule %1$s from %2$s blackhole; ip rule %1$s to %2$s blackhole"
            .formatted(isIsolated ? "add" : "del", address(machine));
    assertThat(on(machine, "nsenter -t %d -n sh -ec '%s'".formatted(router, rules)).exitCode())
        .isZero();
  }

  void writeEverywhere(String file, String text) throws IOException {
    for (String machine : NAMES) {
      Files.writeString(directory.resolve(machine).resolve(file), text);
    }
  }

  private Program start(Path home, String... command) throws IOException {
    Map<String, String> environment =
        Map.of(
            "HOME",
            "" + home,
            "CUTLINE_KEY",
            "" + home.resolve("key"),
            "CUTLINE_JAVA_OPTS",
            "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + directory);
    Program program = Program.start(home, environment, List.of(command));
    programs.add(program);
    return program;
  }

  @Override
  public void close() {
    programs.reversed().forEach(Program::close);
  }
}
