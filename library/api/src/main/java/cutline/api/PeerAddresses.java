package cutline.api;

import cutline.runtime.Connection;
import cutline.runtime.DialFailure;
import cutline.runtime.Network;
import cutline.runtime.Transport;
import cutline.runtime.node.Endpoint;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Dials peers that may run at any of several addresses.
 *
 * <p>A dial fails only once all addresses have failed, because the node may then skip the peer. The
 * next dial starts after the address that was last reached, because a process that has been
 * replaced may still accept connections.
 */
final class PeerAddresses implements Transport {

  /**
   * Unlike {@code URI}, this pattern accepts underscores, which are common in containers' names.
   */
  private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+|\\[[\\w:.%]+]):(\\d{1,5})");

  private record Turn(String peer, boolean isQuestion) {}

  private final Network network;
  private final Map<String, List<InetSocketAddress>> addresses;
  private final Map<Turn, Integer> lastReached = new ConcurrentHashMap<>();

  PeerAddresses(Network network, Map<String, List<InetSocketAddress>> addresses) {
    this.network = network;
    this.addresses = Map.copyOf(addresses);
  }

  /** Parses one or more addresses with commas between them. */
  static List<InetSocketAddress> parse(String peer, String list) {
    return Stream.of(list.split(",", -1)).map(each -> parseOne(peer, each.strip())).toList();
  }

  private static InetSocketAddress parseOne(String peer, String address) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
      throw new IllegalArgumentException(
          "the address of %s is '%s', not host:port".formatted(peer, address));
    }
    return InetSocketAddress.createUnresolved(parts.group(1), Integer.parseInt(parts.group(2)));
  }

  /** Returns those of these addresses at which a process with this name is listening. */
  static List<InetSocketAddress> listening(
      Network network, String node, List<InetSocketAddress> addresses) {
    return addresses.stream().filter(each -> isListening(network, node, each)).toList();
  }

  private static boolean isListening(Network network, String node, InetSocketAddress address) {
    CompletableFuture<Boolean> found = new CompletableFuture<>();
    Dialer dialer =
        new Dialer() {
          @Override
          public Receiver connected(Connection connection) {
            found.complete(true);
            connection.close();
            return Endpoint.forPeers().accepted(connection);
          }

          @Override
          public void failed(DialFailure failure) {
            found.complete(false);
          }
        };
    network.transport(Map.of(node, address)).dial(node, dialer);
    return found.join();
  }

  @Override
  public int addresses(String peer) {
    return addresses.getOrDefault(peer, List.of()).size();
  }

  @Override
  public void dial(String peer, Dialer dialer) {
    dial(
        peer,
        lastReached.getOrDefault(new Turn(peer, dialer.isQuestion()), -1) + 1,
        List.of(),
        dialer);
  }

  private void dial(String peer, int next, List<DialFailure> failures, Dialer dialer) {
    List<InetSocketAddress> all = addresses.getOrDefault(peer, List.of());
    if (failures.size() == all.size()) {
      dialer.failed(
          new DialFailure(
              String.join("; ", failures.stream().map(DialFailure::reason).sorted().toList()),
              failures.stream().allMatch(DialFailure::isAbsent)));
      return;
    }
    int index = next % all.size();
    Dialer one =
        new Dialer() {
          @Override
          public Receiver connected(Connection connection) {
            lastReached.put(new Turn(peer, dialer.isQuestion()), index);
            return dialer.connected(connection);
          }

          @Override
          public void failed(DialFailure failure) {
            dial(
                peer,
                index + 1,
                Stream.concat(failures.stream(), Stream.of(failure)).toList(),
                dialer);
          }
        };
    network.transport(Map.of(peer, all.get(index))).dial(peer, one);
  }
}
