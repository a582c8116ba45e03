package cutline.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import cutline.servers.PostgresCluster;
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
public final class Machines implements AutoCloseable {

  public static final List<String> NAMES = List.of("one", "two", "three");

  private final Path directory;
  private final List<Program> programs = new ArrayList<>();
  private final List<Long> pids = new ArrayList<>();
  private long router;

  public Machines(Path directory) {
    this.directory = directory;
  }

  public static String address(String machine) {
    return "10.25.%d.2".formatted(NAMES.indexOf(machine));
  }

  public void boot() throws Exception {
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
  public Program on(String machine, String line) throws IOException {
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
  public void isolate(String machine, boolean isIsolated) throws Exception {
    drop(address(machine), "all", isIsolated);
  }

  /** Makes the router drop the packets between two machines, or pass them again. */
  public void separate(String machine, String other, boolean isSeparated) throws Exception {
    drop(address(machine), address(other), isSeparated);
  }

  private void drop(String one, String other, boolean drops) throws Exception {
    String rules =
        "ip rule %1$s from %2$s to %3$s blackhole; ip rule %1$s from %3$s to %2$s blackhole"
            .formatted(drops ? "add" : "del", one, other);
    assertThat(on("one", "nsenter -t %d -n sh -ec '%s'".formatted(router, rules)).exitCode())
        .isZero();
  }

  /** Starts PostgreSQL on three, with the role and the database "bank", and keeps earlier data. */
  public Program startPostgres() throws IOException {
    // A machine's user is root in its namespace, which PostgreSQL refuses.
    String line =
        """
        exec unshare --map-user=65534 sh -ec '
          if [ ! -d data ]; then
            %1$s/initdb --no-sync --no-locale -E UTF8 -A trust data
            echo "host bank bank all trust" >>data/pg_hba.conf
            printf "CREATE ROLE bank LOGIN\\nCREATE DATABASE bank OWNER bank\\n" | %1$s/postgres --single -D data postgres
          fi
          exec %1$s/postgres -D data -h 0.0.0.0 -k ""'\
        """
            .formatted(PostgresCluster.installed().orElseThrow());
    return on("three", line).awaitErr(".* ready to accept connections");
  }

  /** Starts a replica beside {@link #startPostgres}, on port 5433. */
  public Program startReplica() throws IOException {
    String line =
        """
        exec unshare --map-user=65534 sh -ec '
          %1$s/pg_basebackup -h 127.0.0.1 -D replica --checkpoint=fast --no-sync --write-recovery-conf
          exec %1$s/postgres -D replica -p 5433 -k ""'\
        """
            .formatted(PostgresCluster.installed().orElseThrow());
    return on("three", line).awaitErr(".* ready to accept read.only connections");
  }

  /** Starts PgBouncer as a session pooler before {@link #startPostgres}, on port 6432. */
  public Program startPooler() throws IOException {
    Prerequisite.require(Files.exists(Path.of("/usr/sbin/pgbouncer")), "pgbouncer");
    Files.writeString(
        directory.resolve("three/pooler.ini"),
        """
        [databases]
        bank = host=127.0.0.1 user=bank
        [pgbouncer]
        listen_addr = 0.0.0.0
        unix_socket_dir =
        auth_type = any
        ignore_startup_parameters = extra_float_digits,search_path
        """);
    return on("three", "exec unshare --map-user=65534 /usr/sbin/pgbouncer pooler.ini")
        .awaitErr(".* process up: .*");
  }

  public void writeEverywhere(String file, String text) throws IOException {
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
