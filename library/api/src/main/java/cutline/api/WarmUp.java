package cutline.api;

import com.google.protobuf.Int64Value;
import cutline.api.internal.Adapters;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.netty.ConnectionLimits;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.RequestSettings;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.network.Network;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeDriver;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import cutline.tcp.TcpNetwork;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Prepares a standby node's JVM. Most of a takeover's time would otherwise go into loading classes.
 * So two toy nodes in memory exchange a few messages over the loopback interface. They run none of
 * the user's code, and have nothing to do with the real node's store, port or peers.
 */
final class WarmUp<T> implements Application<T, T> {

  private static final List<String> NAMES = List.of("a", "b");
  private static final int MESSAGES = 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  record Sample(String text, long number) {}

  private final Codec<T, T> codec;
  private final Class<T> type;
  private final T sample;
  private final CountDownLatch deliveries = new CountDownLatch(MESSAGES);

  private WarmUp(Codec<T, T> codec, Class<T> type, T sample) {
    this.codec = codec;
    this.type = type;
    this.sample = sample;
  }

  /** Uses the same kind of codec as the user, and returns whether all messages have arrived. */
  static boolean run(Codec<?, ?> usersCodec) {
    try {
      return usersCodec instanceof JsonCodec
          ? new WarmUp<>(Codec.json(Sample.class, Sample.class), Sample.class, new Sample("", 1))
              .exchange()
          : new WarmUp<>(
                  Codec.protobuf(Int64Value.class, Int64Value.class),
                  Int64Value.class,
                  Int64Value.of(1))
              .exchange();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (IOException | Store.StoreException | RuntimeException e) {
      Node.LOG.log(Level.DEBUG, "the warm-up has failed, so a takeover will be slower", e);
      return false;
    }
  }

  private boolean exchange() throws IOException, Store.StoreException, InterruptedException {
    List<NodeDriver> drivers = new ArrayList<>();
    try (Network network = new TcpNetwork(1, ConnectionLimits.DEFAULT, null)) {
      Map<String, Endpoint> endpoints = new TreeMap<>();
      Map<String, List<InetSocketAddress>> addresses = new TreeMap<>();
      for (String name : NAMES) {
        Endpoint endpoint = Endpoint.forPeers();
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        addresses.put(name, List.of(network.listen(anyPort, endpoint).address()));
        endpoints.put(name, endpoint);
      }
      var transport = new PeerAddresses(network, addresses, PeerAddresses::resolve);
      String system = UUID.randomUUID().toString();
      List<Engine<T, T>> engines = new ArrayList<>();
      for (var endpoint : endpoints.entrySet()) {
        engines.add(engine(system, endpoint.getKey(), transport));
        endpoint.getValue().attach(engines.getLast());
      }
      engines.forEach(engine -> drivers.add(new NodeDriver("warm-up", engine, Ticker.system())));
      var _ =
          engines
              .getFirst()
              .call(
                  Need.LASTING_STATE,
                  access -> {
                    access.send(NAMES.getLast(), sample);
                    return true;
                  });
      return deliveries.await(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } finally {
      drivers.forEach(NodeDriver::close);
    }
  }

  private Engine<T, T> engine(String system, String name, PeerAddresses transport)
      throws Store.StoreException {
    return new Engine<>(
        NodeConfig.of(system, name, Topology.complete(NAMES, ChannelOrder.FIFO))
            .forLibrary(Probes.PEERS),
        Adapters.toRuntime(this, RequestSettings.defaults(), InstantSource.system()),
        Adapters.toRuntime(codec),
        new MemoryStore(),
        transport,
        new NodeListener<>() {},
        Ticker.system().nanos());
  }

  @Override
  public void deliver(String from, T message, Context<T> context) {
    context.keyedState("samples", type).put("" + deliveries.getCount() % 3, message);
    context.afterCommit(deliveries::countDown);
    if (deliveries.getCount() > 1) {
      context.send(from, message);
    }
  }

  @Override
  public T capture() {
    return sample;
  }

  @Override
  public void restore(T state) {}
}
