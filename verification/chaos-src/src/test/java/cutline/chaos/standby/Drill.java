package cutline.chaos.standby;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Machines;
import cutline.cli.testing.Program;
import cutline.netty.CertificateAuthority;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** Three nodes under load, with processes on the machines one and two, and PostgreSQL on three. */
final class Drill implements AutoCloseable {

  final Machines machines;
  final History history = new History();

  /** The options of each process's JVM. */
  private final String options;

  private final Path directory;
  private final List<TellerProcess> processes = new ArrayList<>();
  private final List<String> ids = new ArrayList<>();
  private Program server;

  int takeovers;
  int confirmed;
  int snapshots;
  int snapshotsWithMoneyInFlight;

  Drill(Path directory, String options) throws Exception {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    this.directory = directory;
    this.options = options;
    machines = new Machines(directory);
    try {
      machines.boot();
      server = machines.startPostgres();
      var authority = new CertificateAuthority(directory.resolve("certificates"));
      for (String node : Teller.NODES) {
        authority.issue(directory.resolve("certificates/" + node), List.of(node), List.of(), 1);
        start(node, node.equals("B") ? "one" : "two", 0, "");
      }
      audit();
    } catch (Exception | AssertionError e) {
      machines.close();
      throw e;
    }
  }

  static <T> T eventually(String what, Callable<Optional<T>> result) {
    return Awaitility.await(what)
        .atMost(Duration.ofMinutes(3))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(100))
        .until(result, Optional::isPresent)
        .orElseThrow();
  }

  static void until(String what, Callable<Boolean> condition) {
    eventually(what, () -> condition.call() ? Optional.of(true) : Optional.empty());
  }

  /** Starts a process, and waits until it has connected to the database. */
  TellerProcess start(String node, String machine, int slot, String properties) throws Exception {
    String id = node + ids.size();
    ids.add(id);
    int port = Teller.port(node, slot);
    String command =
        Program.command(Teller.class).stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    String line =
        "JDK_JAVA_OPTIONS='-XX:-UsePerfData -Did=%s -Dport=%d %s %s' exec %s"
            .formatted(id, port, options, properties, command);
    var process = new TellerProcess(id, machine, port, machines.on(machine, line));
    processes.add(process);
    until(id + " connects", () -> process.isOwner() || standsBy(process));
    return process;
  }

  private boolean standsBy(TellerProcess process) throws Exception {
    return !sql("SELECT pid FROM pg_stat_activity WHERE application_name = '%s' AND query ~ 'pg_try_'"
            .formatted(process.id()))
        .isEmpty();
  }

  List<TellerProcess> running(String node) {
    processes.stream().filter(each -> !each.isRunning()).forEach(each -> each.program().close());
    processes.removeIf(each -> !each.program().process().isAlive());
    return processes.stream().filter(each -> each.node().equals(node)).toList();
  }

  /** Waits until exactly one process owns the node. */
  TellerProcess owner(String node) {
    return eventually(
        node + " has one owner",
        () -> {
          var owners = running(node).stream().filter(TellerProcess::isOwner).toList();
          return owners.size() == 1 ? Optional.of(owners.getFirst()) : Optional.empty();
        });
  }

  /** Returns a process that stands by on the other machine, and starts one if there is none. */
  TellerProcess standby(String node) throws Exception {
    String machine = owner(node).machine().equals("one") ? "two" : "one";
    for (TellerProcess each : running(node)) {
      if (each.machine().equals(machine)) {
        until(each.id() + " stands by", () -> standsBy(each));
        return each;
      }
    }
    return start(node, machine, 0, "");
  }

  /** Leaves only the owner, and starts a standby with these properties. */
  TellerProcess replaceStandbys(String node, String properties) throws Exception {
    TellerProcess owner = owner(node);
    for (TellerProcess each : running(node)) {
      if (!each.equals(owner)) {
        each.kill();
      }
    }
    return start(node, owner.machine().equals("one") ? "two" : "one", 0, properties);
  }

  /**
   * Waits until another process has taken over from this one, and payments flow between it and both
   * peers. Returns the {@link System#nanoTime} at which they did.
   */
  long awaitSuccessor(TellerProcess old) {
    TellerProcess next = successor(old.node(), List.of(old));
    takeovers++;
    long time = Long.MIN_VALUE;
    for (String peer : Teller.NODES) {
      if (!peer.equals(old.node())) {
        TellerProcess other = successor(peer, List.of());
        time = Math.max(time, other.await("heard " + next.id()).time());
        time = Math.max(time, next.await("heard " + other.id()).time());
      }
    }
    return time;
  }

  /** Returns the process that was last to become a node's owner, once that isn't one of these. */
  TellerProcess successor(String node, List<TellerProcess> old) {
    return eventually(
        node + " has a new owner",
        () ->
            processes.stream()
                .filter(each -> each.node().equals(node) && each.isOwner())
                .max(Comparator.comparingLong(each -> each.await("owner").time()))
                .filter(each -> !old.contains(each)));
  }

  /** Runs SQL as the nodes' role, and returns its rows. */
  List<String> sql(String sql) throws Exception {
    return sql("bank", sql);
  }

  List<String> sqlAsSuperuser(String sql) throws Exception {
    return sql("nobody", sql);
  }

  private List<String> sql(String role, String sql) throws Exception {
    Program psql =
        machines.on(
            "three", "exec psql -XAtq -h 127.0.0.1 -d bank -U %s -c \"%s\"".formatted(role, sql));
    assertThat(psql.exitCode()).as("%s", psql.err()).isZero();
    return psql.out();
  }

  void endSession(TellerProcess process) throws Exception {
    sql(
        "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = '%s'"
            .formatted(process.id()));
  }

  Program server() {
    return server;
  }

  void restartServer() throws Exception {
    server.signal("INT").exitCode();
    server = machines.startPostgres();
  }

  List<History.Call> calls(String process) throws IOException {
    return History.read(directory.resolve(process + ".history"));
  }

  /** Checks all calls so far against a snapshot, and repeats that until one has money in flight. */
  void audit() throws Exception {
    int before = snapshotsWithMoneyInFlight;
    until(
        "a snapshot has money in flight",
        () -> {
          checkSnapshot(owner(Teller.NODES.get(snapshots % Teller.NODES.size())));
          return snapshotsWithMoneyInFlight > before;
        });
  }

  private void checkSnapshot(TellerProcess initiator) throws Exception {
    List<History.Call> calls = new ArrayList<>();
    for (String id : ids) {
      calls.addAll(calls(id));
    }
    Path file = directory.resolve("payments");
    String[] answer = initiator.ask("snapshot " + file).split(" ", 2);
    if (!answer[0].equals("failed:")) {
      assertThat(Long.parseLong(answer[0])).isEqualTo(Teller.NODES.size() * Teller.OPENING_BALANCE);
      confirmed = history.check(calls, Files.readAllLines(file));
      snapshots++;
      snapshotsWithMoneyInFlight += answer[1].equals("0") ? 0 : 1;
    }
  }

  @Override
  public void close() {
    machines.close();
  }
}
