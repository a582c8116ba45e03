package cutline.api;

import cutline.api.internal.Origin;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.RequestSettings;
import cutline.runtime.network.Network;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Watchdog;
import cutline.runtime.store.Store;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Starts a node on a store that is already locked. Claiming the store fences its previous owner, so
 * the node listens and loads its state first. If one of those steps fails, the previous owner can
 * continue.
 *
 * @param snapshot the saved snapshot that a new store starts from, if any
 */
record NodeStart<S, M, A extends Application<S, M>>(
    String system,
    String name,
    A application,
    Codec<S, M> codec,
    RequestSettings<M> settings,
    Map<String, List<InetSocketAddress>> peers,
    InetSocketAddress address,
    @Nullable Path snapshot,
    Duration hangTimeout) {

  /** Returns the running node, or closes the store. {@code storeName} is for errors. */
  Node<S, M, A> run(Network network, Store store, String storeName) throws IOException {
    Watchdog watchdog = new Watchdog(name, store, hangTimeout, Node.LOG);
    try {
      return start(network, store, watchdog);
    } catch (Store.StoreException e) {
      watchdog.close();
      store.close();
      throw new IOException("%s can't use %s: %s".formatted(name, storeName, e.getMessage()), e);
    } catch (Throwable e) {
      watchdog.close();
      store.close();
      throw e;
    }
  }

  private Node<S, M, A> start(Network network, Store store, Watchdog watchdog)
      throws IOException, Store.StoreException {
    List<InetSocketAddress> duplicates = findDuplicates(network, store);
    Endpoint endpoint = Endpoint.forPeers();
    network.listen(
        address,
        connection -> {
          if (Connections.isCutOff(store, watchdog)) {
            connection.close(); // Otherwise, the peer would wait for a hello.
          }
          return endpoint.accepted(connection);
        });
    SortedSet<String> names = new TreeSet<>(peers.keySet());
    names.add(name);
    Topology topology = Topology.complete(names, ChannelOrder.FIFO);
    if (snapshot != null) {
      Origin.applyOnce(snapshot, codec, system, name, names, store);
    }
    NodeConfig config =
        NodeConfig.of(system, name, topology)
            .forLibrary(duplicates.isEmpty() ? Probes.PEERS : Probes.PEERS_AND_DUPLICATE);
    Map<String, List<InetSocketAddress>> others = new TreeMap<>(peers);
    others.put(name, duplicates);
    PeerAddresses transport = new PeerAddresses(network, others, PeerAddresses::resolve);
    return new Node<>(
        config, application, codec, settings, store, watchdog, network, transport, endpoint);
  }

  /**
   * Returns this node's addresses at which a duplicate process is running, if the store is new or
   * has moved. The start-up check then probes these, too. Probing only the peers isn't enough: if
   * the standbys of all nodes have the same wrong schema, they would verify each other's stores. A
   * duplicate that has owned this same store soon stops by itself.
   */
  private List<InetSocketAddress> findDuplicates(Network network, Store store) {
    if (store.isAtRecordedLocation()) {
      return List.of();
    }
    List<InetSocketAddress> own =
        peers.getOrDefault(name, List.of()).stream()
            .map(PeerAddresses::resolve)
            .flatMap(List::stream)
            .toList();
    // With several addresses, the other process may be on another machine, and leave the port free.
    List<InetSocketAddress> duplicates =
        own.size() < 2 ? List.of() : PeerAddresses.listening(network, name, own);
    for (InetSocketAddress duplicate : duplicates) {
      Node.LOG.log(
          Level.WARNING,
          "this process has a new or moved store, but %s is already running at %s:%d. Unless that process stops soon, check the database and the schema"
              .formatted(name, duplicate.getHostString(), duplicate.getPort()));
    }
    return duplicates;
  }
}
