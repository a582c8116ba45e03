package cutline.chaos.growth;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Program;
import cutline.netty.CertificateAuthority;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Launches the processes of one drill, all on this machine. */
final class Cluster {

  enum Store {
    DIRECTORY,
    POSTGRESQL,
    POSTGRESQL_WITH_STANDBY_NODES
  }

  final Ledger ledger = new Ledger();
  final Path directory;
  final boolean hasStandbys;

  /** Whether the next processes start from the file {@code origin}. */
  boolean hasStartFrom;

  private final Store kind;
  private final boolean hasTls;
  private final PostgresCluster server;
  private final Map<String, List<Integer>> ports = new HashMap<>();
  private final List<ShardProcess> processes = new ArrayList<>();
  private String store = "";

  Cluster(Path directory, Store kind, boolean hasTls, PostgresCluster server) {
    this.directory = directory;
    this.kind = kind;
    this.hasTls = hasTls;
    this.server = server;
    hasStandbys = kind == Store.POSTGRESQL_WITH_STANDBY_NODES;
  }

  void useNewStores() throws SQLException {
    store = "stores_" + UUID.randomUUID().toString().substring(0, 8);
    if (kind != Store.DIRECTORY) {
      server.create(store);
      store = server.jdbcUrl(store, PostgresCluster.OWNER);
    }
  }

  private List<Integer> ports(String node) {
    return ports.computeIfAbsent(
        node, _ -> hasStandbys ? List.of(Ports.free(), Ports.free()) : List.of(Ports.free()));
  }

  private List<ShardProcess> processesOf(String node) {
    return processes.stream().filter(each -> each.id.startsWith(node)).toList();
  }

  ShardProcess latest(String node) {
    return processesOf(node).getLast();
  }

  boolean hasRun(String node) {
    return !processesOf(node).isEmpty();
  }

  /** With standby nodes, a node's processes take turns at its two ports. */
  ShardProcess launch(String node, List<String> peers, long seed) throws IOException {
    int number = processesOf(node).size();
    if (hasTls && number == 0) {
      Path certificates = directory.resolve("certificates");
      new CertificateAuthority(certificates)
          .issue(certificates.resolve(node), List.of(node), List.of(), 365);
    }
    List<String> command = Program.command(ShardMain.class);
    command.addAll(
        1,
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-Xmx300m",
            "-Djava.io.tmpdir=" + directory, // A killed process leaves RocksDB's library there.
            "-Djava.util.logging.SimpleFormatter.format=%1$tT.%1$tL %4$s %5$s%6$s%n",
            "-Duser.language=en",
            "-Did=" + node + number,
            "-Dseed=" + seed,
            "-Dport=" + ports(node).get(number % ports(node).size()),
            "-Dstore=" + store,
            "-Dtls=" + hasTls,
            "-Dstandby=" + hasStandbys,
            "-DstartFrom=" + hasStartFrom));
    for (String peer : peers) {
      command.add(
          ports(peer).stream()
              .map(port -> "127.0.0.1:" + port)
              .collect(Collectors.joining(",", peer + "=", "")));
    }
    Process process = PostgresCluster.program(command).directory(directory.toFile()).start();
    processes.add(new ShardProcess(node + number, process, ledger));
    return processes.getLast();
  }

  void killAll() throws InterruptedException {
    for (ShardProcess each : processes) {
      each.kill();
    }
  }

  List<String> log() {
    return processes.stream()
        .flatMap(each -> each.log.stream().map(line -> each.id + " " + line))
        .toList();
  }

  void checkLog() {
    assertThat(
            log().stream().filter(line -> line.matches(".*(SEVERE|invalid|different systems).*")))
        .as("alarming lines in the log")
        .isEmpty();
  }
}
