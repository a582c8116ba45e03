package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.SnapshotId;
import cutline.runtime.EngineApplication;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.Sender;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ApplicationTest {

  private final Told listener = new Told();
  private int ticks;

  private class Clockwork implements EngineApplication<State, Coins> {

    State state = new State(0, new TreeMap<>(), new TreeMap<>());

    @Override
    public void deliver(String from, Coins coins, Sender<Coins> sender) {}

    @Override
    public void tick(long now, Sender<Coins> sender) {
      ticks++;
    }

    @Override
    public long nextTick() {
      return 7;
    }

    @Override
    public State capture() {
      return state;
    }

    @Override
    public void restore(State earlier) {
      state = earlier;
    }
  }

  private Engine<State, Coins> engine(Store store) throws Store.StoreException {
    return engine(store, new Clockwork());
  }

  private Engine<State, Coins> engine(Store store, Clockwork clockwork)
      throws Store.StoreException {
    NodeConfig config = NodeUnderTest.config("A", 1);
    Engine<State, Coins> engine =
        new Engine<>(
            config.with(Probes.SKIPPED),
            clockwork,
            new PurseCodec(0),
            store,
            (_, _) -> {},
            listener,
            0);
    engine.step(0);
    return engine;
  }

  @Test
  void theApplicationTicksOnTime() throws Exception {
    Engine<State, Coins> engine = engine(new MemoryStore());
    engine.step(6);
    assertThat(ticks).isZero();
    assertThat(engine.nextStep()).isEqualTo(7);
    engine.step(7);
    assertThat(ticks).isOne();
  }

  @Test
  void changesMadeByATickAreDurable() throws Exception {
    MemoryStore store = new MemoryStore();
    List<String> told = new ArrayList<>();
    Clockwork clockwork =
        new Clockwork() {
          @Override
          public void tick(long now, Sender<Coins> sender) {
            state = new State(5, new TreeMap<>(), new TreeMap<>());
            sender.afterCommit(() -> told.add("five"));
          }
        };
    engine(store, clockwork).step(7);
    assertThat(told).containsExactly("five");
    Clockwork later = new Clockwork();
    engine(store, later);
    assertThat(later.state.balance()).isEqualTo(5);
  }

  @Test
  void aTickThatThrowsIsUndoneAndRetried() throws Exception {
    Clockwork clockwork =
        new Clockwork() {
          @Override
          public void tick(long now, Sender<Coins> sender) {
            super.tick(now, sender);
            state = new State(5, new TreeMap<>(), new TreeMap<>());
            throw new IllegalStateException("no time");
          }
        };
    Engine<State, Coins> engine = engine(new MemoryStore(), clockwork);
    engine.step(7);
    engine.step(8);
    assertThat(ticks).isOne();
    assertThat(clockwork.state.balance()).isZero();
    assertThat(listener.failures).singleElement().asString().endsWith("was undone: no time");
    assertThat(engine.nextStep()).isEqualTo(7 + 1_000_000_000);
    engine.step(engine.nextStep());
    assertThat(ticks).isEqualTo(2);
  }

  /** A restore would undo anything that the application did in a tick. */
  @Test
  void thereAreNoTicksDuringARestore() throws Exception {
    NodeUnderTest a = NodeUnderTest.named("A");
    SnapshotId id = new SnapshotId("B", 1, 1);
    PlayedPeer.connected(a, "C").says(marker(1, id, 0));
    PlayedPeer.connected(a, "B").says(marker(1, id, 0), prepare(2, "B.1.1", 1, id));
    Engine<State, Coins> prepared = engine(a.store);
    CompletableFuture<Optional<SnapshotId>> restoring =
        prepared.call(Need.NOTHING, NodeAccess::restoring);
    prepared.step(0);
    assertThat(restoring.resultNow()).hasValue(id);
    assertThat(ticks).isZero();
    assertThat(prepared.nextStep()).isGreaterThan(7);
  }

  @Test
  void aSnapshotIsExactEvenIfTheApplicationChangesTheCapturedObject() {
    NodeUnderTest a = NodeUnderTest.named("A");
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(1, id, 0));
    a.act(() -> a.purse.capture().sent().put("C", 9L));
    c.says(marker(1, id, 0));
    assertThat(a.purse.capture().sentTo("C")).isEqualTo(9);
    assertThat(a.access().part(id).orElseThrow().state().sentTo("C")).isZero();
  }

  @Test
  void aFailedCallIsUndoneEvenIfTheApplicationChangesTheCapturedObject() {
    NodeUnderTest a = NodeUnderTest.named("A");
    a.act(() -> a.purse.capture().sent().put("C", 8L));
    a.act(() -> {
      a.purse.capture().sent().put("C", 9L);
      throw new IllegalStateException("undo this");
    });
    assertThat(a.purse.capture().sentTo("C")).isEqualTo(8);
  }

  /** If a state that can't be decoded were stored, the process could never start again. */
  @Test
  void aStateThatCannotBeReadBackFailsTheCallThatProducedIt() throws Exception {
    MemoryStore store = new MemoryStore();
    Clockwork clockwork = new Clockwork();
    Engine<State, Coins> engine = engine(store, clockwork);
    CompletableFuture<Object> call =
        engine.call(
            Need.NOTHING,
            _ -> {
              TreeMap<String, Long> sent =
                  new TreeMap<>(Map.of("a name of 300 letters".repeat(15), 1L));
              clockwork.state = new State(5, sent, new TreeMap<>());
              return "done";
            });
    engine.step(1);
    assertThatThrownBy(call::join)
        .hasMessageContaining("Purse$State can't be written and read back: not a purse");
    assertThat(clockwork.state.balance()).isZero();
    engine(store);
  }

  @Test
  void anotherThreadCannotSend() {
    NodeUnderTest a = NodeUnderTest.named("A");
    assertThatThrownBy(
            CompletableFuture.runAsync(() -> a.access().send("B", new Coins(1, 1, 0)))::join)
        .hasMessageContaining("call node.run from another thread");
  }

  @Test
  void thereAreNoTicksWhileTheStateMayBeStale() throws Exception {
    NodeConfig config = NodeUnderTest.config("A", 1);
    Engine<State, Coins> engine =
        new Engine<>(
            config,
            new Clockwork(),
            new PurseCodec(0),
            new MemoryStore(),
            (_, _) -> {},
            listener,
            0);
    engine.step(7);
    assertThat(ticks).isZero();
  }
}
