package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.Topology;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.SystemName;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.wire.LocalSnapshot;
import cutline.runtime.wire.ProcessPart;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A system that may grow, in virtual time. Each process has a letter as its name, so {@code "BDF"}
 * is a set of processes. The initial members B, D and F have all the coins.
 */
final class Rollout {

  static final String OLD = "BDF";

  private static final int SHARE = 1_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  record Running(Engine<State, Coins> engine, Purse purse, String set) {}

  final Random random;
  final Map<String, FragileStore> stores = new TreeMap<>();
  final Map<String, Running> running = new TreeMap<>();
  final Set<String> frozen = new HashSet<>();

  /** What all processes have reported. */
  final Told told = new Told();

  String system = "bank";

  /** What the processes that start from now on do with the coins that they receive. */
  Purse.Habit habit = Purse.Habit.KEEP;

  private final MemoryNetwork network = new MemoryNetwork();
  private final PurseCodec codec = new PurseCodec(0);
  private long now;
  private int requests;

  Rollout(long seed) {
    random = new Random(seed);
  }

  static List<String> names(String set) {
    return set.chars().sorted().mapToObj(Character::toString).toList();
  }

  Rollout found() {
    return roll(OLD, OLD);
  }

  /** Fills these initial members' stores as if from a saved snapshot. */
  Rollout fill(String initialMembers) throws Store.StoreException {
    for (String name : names(initialMembers)) {
      byte[] state = codec.encodeState(new Purse(SHARE, Purse.Habit.KEEP).capture());
      ProcessPart part =
          ProcessPart.newBuilder()
              .setProcess(name)
              .setLocal(LocalSnapshot.newBuilder().setState(ByteString.copyFrom(state)))
              .build();
      try {
        StoredProcess.create(
            store(name),
            SystemName.of(system, "B.1.1"),
            ChannelOrder.FIFO,
            part,
            EntrySource.EMPTY);
      } catch (IOException e) {
        throw new AssertionError("an empty journal is always available", e);
      }
    }
    return this;
  }

  FragileStore store(String name) {
    return stores.computeIfAbsent(name, _ -> new FragileStore().moved());
  }

  Running get(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  /** Kills a process if it is running, and starts it. Returns the refusal; empty if none. */
  String tryStart(String name, String set) {
    stop(name);
    Topology topology = Topology.complete(names(set), ChannelOrder.FIFO);
    NodeConfig config =
        NodeConfig.of(system, name, topology, random::nextLong).forLibrary(Probes.PEERS);
    Purse purse = new Purse(OLD.contains(name) ? SHARE : 0, habit);
    try {
      Engine<State, Coins> engine =
          new Engine<>(config, purse, codec, store(name), network.transport(name), told, now);
      running.put(name, new Running(engine, purse, set));
      network.listen(name, Endpoint.of(engine));
      return "";
    } catch (FragileStore.Crash e) {
      return tryStart(name, set);
    } catch (Store.StoreException e) {
      return String.valueOf(e.getMessage());
    }
  }

  Rollout start(String name, String set) {
    assertThat(tryStart(name, set)).isEmpty();
    return this;
  }

  /** Restarts processes in this order, a second apart. */
  Rollout roll(String order, String set) {
    order.chars().forEach(name -> start(Character.toString(name), set).run(1));
    return this;
  }

  Rollout stop(String names) {
    for (String name : names(names)) {
      if (running.remove(name) != null) {
        network.leave(name);
      }
    }
    return this;
  }

  /** Stops a process, and copies its store to another location. */
  Rollout move(String name) {
    stop(name).stores.put(name, store(name).moved());
    return this;
  }

  /** Lets a random process take a step, and returns whether any had something to do now. */
  boolean step() {
    List<String> ready = new ArrayList<>(running.keySet());
    ready.removeIf(name ->
        frozen.contains(name)
            || (!get(name).engine.hasMail() && get(name).engine.nextStep() > now));
    if (!ready.isEmpty()) {
      step(ready.get(random.nextInt(ready.size())));
    }
    return !ready.isEmpty();
  }

  void step(String name) {
    Running process = get(name);
    try {
      process.engine.step(now);
      process.engine.checkInvariants();
    } catch (FragileStore.Crash e) {
      start(name, process.set);
    }
  }

  Rollout run(int seconds) {
    for (int tick = 0; tick < 20 * seconds; tick++) {
      pass(Duration.ofMillis(50));
      while (step()) {}
    }
    return this;
  }

  void pass(Duration time) {
    now += time.toNanos();
  }

  <T extends @Nullable Object> CompletableFuture<T> request(
      String name, Function<NodeAccess<State, Coins>, T> action) {
    return get(name).engine.call(Need.CURRENT_STATE, action);
  }

  NodeAccess<State, Coins> access(String name) {
    CompletableFuture<NodeAccess<State, Coins>> answer =
        get(name).engine.call(Need.NOTHING, access -> access);
    step(name);
    assertThat(answer).isDone();
    return answer.join();
  }

  /** Returns whether a process confirms a request before any time has passed. */
  boolean isUp(String name) {
    CompletableFuture<Boolean> answer = request(name, _ -> true);
    while (step()) {}
    return answer.exceptionally(_ -> false).getNow(false);
  }

  String connected(String name) {
    return String.join(
        "",
        access(name).peers().stream()
            .filter(PeerStatus::isConnected)
            .map(PeerStatus::name)
            .toList());
  }

  Rollout pay(String from, String to) {
    Purse purse = get(from).purse;
    var _ = request(from, access -> purse.pay(to, 1, 0, access));
    return this;
  }

  /** The future has the reason if the snapshot is refused. */
  CompletableFuture<Initiation> initiate(String name) {
    String request = "request " + ++requests;
    return request(name, access -> access.initiate(request, TIMEOUT));
  }

  /** Takes a snapshot that must succeed. */
  SnapshotId snapshot(String name) {
    assertThat(trySnapshot(name)).isEmpty();
    return Objects.requireNonNull(lastDecision().id());
  }

  /** Returns why a snapshot has failed within a second; empty if it is complete. */
  String trySnapshot(String name) {
    CompletableFuture<Initiation> initiation = initiate(name);
    run(1);
    assertThat(initiation).isDone();
    if (initiation.join() instanceof Initiation.Busy busy) {
      return busy.reason();
    }
    assertThat(told.decisionsOn("request " + requests)).hasSize(1);
    return Objects.requireNonNullElse(lastDecision().reason(), "");
  }

  SnapshotResult<State, Coins> lastDecision() {
    return told.decisions.getLast().decided().snapshot();
  }

  void beginRestore(String name, SnapshotId snapshot) {
    String request = "request " + ++requests;
    var _ =
        request(
            name,
            access -> {
              try {
                access.restore(request, snapshot, TIMEOUT);
              } catch (EngineRefusedException e) {
                told.restoreEnded(request, e.sentence());
              }
              return true;
            });
  }

  /** Returns why a restore has failed within a second; empty if it has succeeded. */
  String restore(String name, SnapshotId snapshot) {
    beginRestore(name, snapshot);
    run(1);
    assertThat(told.endsOf("request " + requests)).hasSize(1);
    return Objects.requireNonNullElse(told.restoreEnds.getLast().failure(), "");
  }

  Rollout restoreOnce() {
    assertThat(restore("B", snapshot("B"))).isEmpty();
    return this;
  }

  /**
   * Checks that the system consists of these processes and works, and that every complete snapshot
   * so far is exact. Returns how many of them have coins in flight.
   */
  long finish(String set) {
    run(6);
    for (String name : names(set)) {
      assertThat(isUp(name)).as("%s is up", name).isTrue();
      names(set.replace(name, "")).forEach(to -> pay(to, name));
      snapshot(name);
      assertThat(lastDecision().states().keySet()).containsExactlyElementsOf(names(set));
    }
    List<SnapshotResult<State, Coins>> complete =
        told.decisions.stream()
            .map(each -> each.decided().snapshot())
            .filter(SnapshotResult::isComplete)
            .toList();
    for (SnapshotResult<State, Coins> snapshot : complete) {
      Topology members = Topology.complete(snapshot.states().keySet(), ChannelOrder.FIFO);
      new Audit(members, (long) SHARE * OLD.length()).exact(snapshot);
    }
    assertThat(told.halts).isEmpty();
    assertThat(told.failures).isEmpty();
    return complete.stream().filter(snapshot -> !snapshot.channels().isEmpty()).count();
  }
}
