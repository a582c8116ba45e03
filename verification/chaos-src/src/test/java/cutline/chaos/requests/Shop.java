package cutline.chaos.requests;

import static java.util.stream.Collectors.joining;

import cutline.cli.testing.Program;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The processes of the example, and the way to their HTTP fronts. */
final class Shop implements AutoCloseable {

  /** The peers that the next process gets. */
  final List<String> members = new ArrayList<>(List.of("stock", "orders"));

  private final HttpClient client = HttpClient.newHttpClient();
  private final Map<String, List<Integer>> ports = new HashMap<>();
  private final Map<String, List<Program>> processes = new HashMap<>();
  private final Map<String, Integer> fronts = new ConcurrentHashMap<>();
  private final Path directory;
  private final String store;
  private final String provider;

  Shop(Path directory, String store, String provider) {
    this.directory = directory;
    this.store = store;
    this.provider = provider;
  }

  private List<Integer> ports(String node) {
    return ports.computeIfAbsent(node, _ -> List.of(Ports.free(), Ports.free()));
  }

  private List<Program> processes(String node) {
    return processes.computeIfAbsent(node, _ -> new ArrayList<>());
  }

  Program latest(String node) {
    return processes(node).getLast();
  }

  /** A node's processes take turns at its two ports. */
  Program launch(String node) throws IOException {
    List<String> command = Program.command(ShopMain.class);
    command.addAll(
        1,
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-Xmx300m",
            "-Duser.language=en",
            "-Dname=" + node,
            "-Dport=" + ports(node).get(processes(node).size() % 2),
            "-Dhttp=" + Ports.free(),
            "-Dstore=" + store,
            "-Dpay=" + provider));
    for (String peer : members) {
      command.add(
          ports(peer).stream()
              .map(port -> "127.0.0.1:" + port)
              .collect(joining(",", peer + "=", "")));
    }
    processes(node)
        .add(Program.start(directory, PostgresCluster.program(command).environment(), command));
    return latest(node);
  }

  /** Waits until the node's latest process owns it, and then sends its clients there. */
  void awaitOwner(String node) throws IOException {
    String line = latest(node).awaitOut("front \\d+").out().getLast();
    fronts.put(node, Integer.parseInt(line.substring("front ".length())));
  }

  /** Returns the status and the body, such as {@code 200 PAID}, or else what has gone wrong. */
  String post(String node, String path, String key, String body, Duration timeout)
      throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + fronts.get(node) + path))
            .header("Idempotency-Key", key)
            .timeout(timeout)
            .POST(BodyPublishers.ofString(body));
    try {
      var response = client.send(request.build(), BodyHandlers.ofString());
      return response.statusCode() + " " + response.body().strip();
    } catch (IOException e) {
      return "no response: " + e;
    }
  }

  List<String> log() throws IOException {
    List<String> log = new ArrayList<>();
    for (String node : members) {
      for (Program each : processes(node)) {
        each.err().forEach(line -> log.add(node + " " + each.process().pid() + " " + line));
      }
    }
    return log;
  }

  @Override
  public void close() {
    processes.values().forEach(each -> each.forEach(Program::close));
    client.shutdownNow();
  }
}
