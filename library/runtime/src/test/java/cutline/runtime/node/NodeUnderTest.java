package cutline.runtime.node;

import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.Initiation;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.ChannelLimits;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.channel.Outbox;
import cutline.runtime.channel.Outboxes;
import cutline.runtime.channel.Peer;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs a single engine. The test controls the time, and plays the engine's peers with {@link
 * PlayedPeer}.
 */
final class NodeUnderTest {

  static final int SHARE = 1_000;

  final String name;
  final FragileStore store;
  final Told told = new Told();
  final Purse purse;
  final Engine<State, Coins> engine;
  private @Nullable NodeAccess<State, Coins> access;
  final Endpoint endpoint;
  private final Map<String, Transport.Dialer> dials = new LinkedHashMap<>();
  private int steps;
  long now;
  int addressesPerPeer = 1;

  private final class Dials implements Transport {
    @Override
    public void dial(String peer, Dialer dialer) {
      dials.put(peer, dialer);
    }

    @Override
    public int addresses(String peer) {
      return addressesPerPeer;
    }
  }

  NodeUnderTest(NodeConfig config, FragileStore store) {
    this(config, store, null);
  }

  NodeUnderTest(
      NodeConfig config, FragileStore store, @Nullable ProcessObserver<State, Coins> observer) {
    this(config, store, observer, Purse.Habit.KEEP);
  }

  NodeUnderTest(
      NodeConfig config,
      FragileStore store,
      @Nullable ProcessObserver<State, Coins> observer,
      Purse.Habit habit) {
    this(config, store, observer, habit, Probes.SKIPPED);
  }

  private NodeUnderTest(
      NodeConfig config,
      FragileStore store,
      @Nullable ProcessObserver<State, Coins> observer,
      Purse.Habit habit,
      Probes probes) {
    told.observer = observer;
    this.name = config.name();
    this.store = store;
    this.purse =
        new Purse(
            SHARE,
            habit,
            from -> config.topology().channels().get(new Channel(from, name)) == ChannelOrder.FIFO);
    try {
      this.engine =
          new Engine<>(
              config.with(probes), purse, new PurseCodec(0), store, new Dials(), told, now);
      engine.post(given -> access = given);
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
    this.endpoint = Endpoint.of(engine);
  }

  static NodeUnderTest named(String name) {
    return new NodeUnderTest(config(name, 1), new FragileStore()).step();
  }

  /** Returns an engine that asks its peers first, as a real one does. */
  static NodeUnderTest asking(String name, FragileStore store, long nonce) {
    return new NodeUnderTest(config(name, nonce), store, null, Purse.Habit.KEEP, Probes.PEERS)
        .step();
  }

  static NodeUnderTest probing(
      NodeConfig config, FragileStore store, @Nullable ProcessObserver<State, Coins> observer) {
    return new NodeUnderTest(config, store, observer, Purse.Habit.KEEP, config.probes()).step();
  }

  static NodeUnderTest of(Topology topology) {
    return new NodeUnderTest(NodeConfig.of("bank", "A", topology, () -> 1), new FragileStore())
        .step();
  }

  static NodeConfig config(String name, long nonce) {
    Topology topology = World.complete("A", "B", "C");
    return NodeConfig.of("bank", name, topology, () -> nonce);
  }

  static NodeConfig config(String name, Limits limits) {
    return new NodeConfig(
        "bank", name, World.complete("A", "B", "C"), () -> 1, limits, () -> 0, () -> Duration.ZERO);
  }

  static NodeConfig config(String name, ChannelLimits channels) {
    return config(name, channels, SnapshotLimits.DEFAULT);
  }

  static NodeConfig config(String name, ChannelLimits channels, SnapshotLimits snapshots) {
    Topology topology = World.complete("A", "B", "C");
    return new NodeConfig(
        "bank",
        name,
        topology,
        () -> 1,
        Limits.DEFAULT,
        () -> 0,
        () -> Duration.ZERO,
        channels,
        snapshots,
        false,
        Probes.PEERS);
  }

  NodeUnderTest restarted(NodeConfig config) {
    return new NodeUnderTest(config, store).step();
  }

  NodeUnderTest step() {
    engine.step(now);
    steps++;
    // Filling a channel takes 65,536 steps, and each check reads the whole channel.
    if (steps < 1_000 || steps % 1_000 == 0) {
      engine.checkInvariants();
    }
    return this;
  }

  NodeUnderTest after(Duration time) {
    return after(time.toNanos());
  }

  NodeUnderTest after(long nanos) {
    now += nanos;
    return step();
  }

  /** Lets enough time pass for delayed commits and acknowledgements. */
  NodeUnderTest soon() {
    return after(Peer.MARKER_ACKNOWLEDGEMENT_DELAY);
  }

  Transport.Dialer takeDial(String peer) {
    return Objects.requireNonNull(dials.remove(peer), () -> "no attempt to reach " + peer);
  }

  boolean isDialing(String peer) {
    return dials.containsKey(peer);
  }

  Outbox outbox(String peer) {
    return Outboxes.of(access().peer(peer));
  }

  NodeAccess<State, Coins> access() {
    return Objects.requireNonNull(access);
  }

  NodeUnderTest act(Runnable action) {
    engine.post(_ -> action.run());
    return step();
  }

  /** Makes a request, and returns "confirmed", "waiting", or why it was refused. */
  String request() {
    CompletableFuture<String> outcome = beginRequest();
    step();
    return outcome.getNow("waiting");
  }

  CompletableFuture<String> beginRequest() {
    return engine
        .call(Need.CURRENT_STATE, _ -> "confirmed")
        .exceptionally(
            failure -> ((EngineRefusedException) failure).kind() + ": " + failure.getMessage());
  }

  Optional<String> pay(String to, int amount) {
    List<Optional<String>> result = new ArrayList<>();
    act(() -> result.add(purse.pay(to, amount, 0, access())));
    return result.getFirst();
  }

  Optional<String> restore(String request, SnapshotId snapshot, Duration timeout) {
    List<Optional<String>> result = new ArrayList<>();
    act(() -> {
      try {
        access().restore(request, snapshot, timeout);
        result.add(Optional.empty());
      } catch (EngineRefusedException e) {
        result.add(Optional.of(e.sentence()));
      }
    });
    return result.getFirst();
  }

  Initiation initiate(String request, Duration timeout) {
    List<Initiation> result = new ArrayList<>();
    act(() -> result.add(access().initiate(request, timeout)));
    return result.getFirst();
  }
}
