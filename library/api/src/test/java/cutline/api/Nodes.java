package cutline.api;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Starts the nodes A and B on free ports, and stops them. */
final class Nodes implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Path data;
  private final List<String> ports = freePorts(2);
  private final Map<String, Node<?, ?, ?>> running = new HashMap<>();

  Nodes(Path data) {
    this.data = data;
  }

  /**
   * Returns ports below those that the system gives to outgoing connections, so they stay free
   * during a restart.
   */
  static List<String> freePorts(int count) {
    return new Random()
        .ints(1_000, 10_000, 19_000)
        .distinct()
        .filter(Nodes::isFree)
        .limit(count)
        .mapToObj(String::valueOf)
        .toList();
  }

  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Starts a node, after stopping the earlier one with this name. */
  <S, M, A extends Application<S, M>> Node<S, M, A> start(
      String name, A application, Codec<S, M> codec) throws IOException {
    return start(name, builder(name, application, codec));
  }

  <S, M, A extends Application<S, M>> Node<S, M, A> start(String name, NodeBuilder<S, M, A> builder)
      throws IOException {
    Optional.ofNullable(running.remove(name)).ifPresent(Node::close);
    var node = builder.start();
    running.put(name, node);
    return node;
  }

  <S, M, A extends Application<S, M>> NodeBuilder<S, M, A> builder(
      String name, A application, Codec<S, M> codec) {
    return Cutline.node(name, application)
        .peers(Map.of("A", "localhost:" + ports.get(0), "B", "localhost:" + ports.get(1)))
        .codec(codec)
        .store(data.resolve(name));
  }

  @Override
  public void close() {
    running.values().forEach(Node::close);
  }
}
