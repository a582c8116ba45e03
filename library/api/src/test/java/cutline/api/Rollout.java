package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.servers.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Restarts nodes with changing peers. Names are letters, so "ABC" is a list of three nodes. */
final class Rollout implements AutoCloseable {

  static final Codec<Long, Long> CODEC = Codec.json(Long.class, Long.class);

  /** Adds up its messages, and 1,000 for a timer, like the application of the frozen stores. */
  static final class Sum implements Application<Long, Long> {
    private long sum;

    @Override
    public void deliver(String from, Long number, Context<Long> context) {
      sum += number;
    }

    @Override
    public void onTimer(String key, Context<Long> context) {
      sum += 1_000;
    }

    @Override
    public Long capture() {
      return sum;
    }

    @Override
    public void restore(Long state) {
      sum = state;
    }
  }

  /** Adds settings to each node that starts from now on, given its name. */
  BiConsumer<String, NodeBuilder<Long, Long, Sum>> settings = (_, _) -> {};

  private final Path data;
  private final Map<String, Integer> ports = new HashMap<>();
  private final Map<String, Node<Long, Long, Sum>> running = new ConcurrentHashMap<>();

  Rollout(Path data) {
    this.data = data;
  }

  private static List<String> names(String letters) {
    return letters.chars().mapToObj(Character::toString).toList();
  }

  int port(String name) {
    return ports.computeIfAbsent(name, _ -> Ports.free());
  }

  NodeBuilder<Long, Long, Sum> builder(String name, String peers) {
    var builder = Cutline.node(name, new Sum()).codec(CODEC).store(data.resolve(name));
    names(peers).forEach(peer -> builder.peers(Map.of(peer, "localhost:" + port(peer))));
    settings.accept(name, builder);
    return builder;
  }

  /** Starts these nodes in turn, each after stopping its earlier process. */
  void start(String names, String peers) throws IOException {
    for (String name : names(names)) {
      stop(name);
      add(builder(name, peers).start());
    }
  }

  void add(Node<Long, Long, Sum> node) {
    Optional.ofNullable(running.put(node.name, node)).ifPresent(Node::close);
  }

  void stop(String name) {
    Optional.ofNullable(running.remove(name)).ifPresent(Node::close);
  }

  Node<Long, Long, Sum> node(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  void pay(String from, String to, long dollars) {
    node(from)
        .run((application, context) -> {
          application.sum -= dollars;
          context.send(to, dollars);
        })
        .join();
  }

  /** Waits until all nodes are connected, and a snapshot has these states. */
  GlobalSnapshot<Long, Long> awaitStates(Map<String, Long> states) {
    running.values().forEach(node -> node.awaitPeers(TIMEOUT).join());
    var initiator = running.values().iterator().next();
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(
            () -> assertThat(initiator.snapshot(TIMEOUT).join().states()).isEqualTo(states));
    return initiator.snapshot(TIMEOUT).join();
  }

  @Override
  public void close() {
    running.keySet().forEach(this::stop);
  }
}
