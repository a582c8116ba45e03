package cutline.api;

import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.HostAndPort;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Dials peers that may run at any of several addresses, or of several addresses of a name. */
final class PeerAddresses implements Transport {

  /** A name's addresses can keep changing, so the oldest winners are forgotten. */
  private static final int MAX_WINNERS = 32;

  private record Turn(String peer, boolean isProbe) {}

  private final Network network;
  private final Function<InetSocketAddress, List<InetSocketAddress>> resolver;
  private final Map<String, List<InetSocketAddress>> addresses;

  /** How many addresses each name had when it was last resolved. */
  private final Map<InetSocketAddress, Integer> counts = new ConcurrentHashMap<>();

  /** The addresses that have won an {@link AddressRace}, the most recent one last. */
  private final Map<Turn, List<InetSocketAddress>> winners = new ConcurrentHashMap<>();

  /** {@code resolver} is {@link #resolve}, except in tests. */
  PeerAddresses(
      Network network,
      Map<String, List<InetSocketAddress>> addresses,
      Function<InetSocketAddress, List<InetSocketAddress>> resolver) {
    this.resolver = resolver;
    this.network = network;
    this.addresses = Map.copyOf(addresses);
  }

  /** Parses one or more addresses with commas between them. */
  static List<InetSocketAddress> parse(String peer, String list) {
    return Stream.of(list.split(",", -1)).map(each -> parseOne(peer, each.strip())).toList();
  }

  private static InetSocketAddress parseOne(String peer, String address) {
    return HostAndPort.parse(address)
        .filter(parsed -> parsed.port() <= 65_535)
        .map(HostAndPort::unresolved)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the address of %s is '%s', not host:port".formatted(peer, address)));
  }

  /** Returns the addresses of a name that has several. Otherwise, messages should show the name. */
  static List<InetSocketAddress> resolve(InetSocketAddress name) {
    try {
      InetAddress[] hosts = InetAddress.getAllByName(name.getHostString());
      return hosts.length == 1
          ? List.of(name)
          : Stream.of(hosts)
              .map(
                  host -> InetSocketAddress.createUnresolved(host.getHostAddress(), name.getPort()))
              .toList();
    } catch (UnknownHostException e) {
      // The name may not exist yet. Dialing it looks it up again, and reports the failure.
      return List.of(name);
    }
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
    return addresses.getOrDefault(peer, List.of()).stream()
        .mapToInt(name -> counts.getOrDefault(name, 1))
        .sum();
  }

  @Override
  public void dial(String peer, Dialer dialer) {
    List<InetSocketAddress> names = addresses.getOrDefault(peer, List.of());
    Turn turn = new Turn(peer, dialer.isProbe());
    List<InetSocketAddress> earlier = winners.getOrDefault(turn, List.of());
    AddressRace race =
        new AddressRace(
            network,
            peer,
            dialer,
            names.size(),
            earlier,
            winner -> winners.put(turn, withLast(earlier, winner)));
    for (InetSocketAddress name : names) {
      // Resolving can be slow, so each name gets its own thread.
      Thread.ofPlatform()
          .daemon()
          .name("cutline-resolve")
          .start(() -> {
            List<InetSocketAddress> resolved = resolver.apply(name);
            counts.put(name, resolved.size());
            race.enter(resolved);
          });
    }
  }

  private static List<InetSocketAddress> withLast(
      List<InetSocketAddress> earlier, InetSocketAddress winner) {
    Stream<InetSocketAddress> others =
        earlier.stream().skip(earlier.size() / MAX_WINNERS).filter(each -> !each.equals(winner));
    return Stream.concat(others, Stream.of(winner)).toList();
  }
}
