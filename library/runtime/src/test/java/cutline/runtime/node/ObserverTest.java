package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.marker;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.ChannelOrder;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class ObserverTest {

  private final MemoryStore store = new MemoryStore();
  private final List<String> told = new ArrayList<>();
  private long lastCommit;

  private final class ObservedNode {

    final Purse purse = new Purse(100, Purse.Habit.KEEP, _ -> true);
    final Engine<State, Coins> engine;

    ObservedNode(boolean observed, Store in) throws Store.StoreException {
      Told listener = new Told();
      if (observed) {
        listener.observer =
            (number, event) -> told.add(number + " " + event.getClass().getSimpleName());
      }
      engine =
          new Engine<>(
              new NodeConfig(
                  "bank",
                  "A",
                  Topology.complete(List.of("A", "B"), ChannelOrder.FIFO),
                  () -> 1,
                  Limits.DEFAULT,
                  () -> 0,
                  () -> Duration.ZERO),
              purse,
              new PurseCodec(0),
              in,
              (peer, dialer) -> {},
              listener,
              0);
      engine.step(++lastCommit);
    }

    ObservedNode pay(int times) {
      engine.post(access -> {
        for (int time = 0; time < times; time++) {
          assertThat(purse.pay("B", 1, 0, access)).isEmpty();
        }
      });
      engine.step(++lastCommit);
      return this;
    }

    ObservedNode snapshot() {
      engine.post(access -> access.initiate("request", Duration.ofDays(1)));
      engine.step(++lastCommit);
      return this;
    }
  }

  @Test
  void numbersContinueAfterARestart() throws Exception {
    new ObservedNode(true, store).pay(2).snapshot();
    new ObservedNode(true, store).pay(1);
    assertThat(told)
        .containsExactly(
            "1 Sent", "2 Sent", "3 StateRecorded", "4 MarkerSent", "5 Resumed", "6 Sent");
  }

  /** Its name could be too long for an observer's connection, or forge a line in the log. */
  @Test
  void anUnknownInitiatorIsNotReported() {
    NodeUnderTest a =
        new NodeUnderTest(
                NodeUnderTest.config("A", 1),
                new FragileStore(),
                (_, event) -> told.add(event.toString()))
            .step();
    PlayedPeer.connected(a, "B").says(marker(1, new SnapshotId("X\n", 1, 1), 0), coins(2, 1, 5));
    assertThat(told).singleElement().asString().startsWith("Received");
  }

  @Test
  void allEventsOfASnapshotAreReported() {
    SnapshotId of = new SnapshotId("B", 1, 1);
    NodeUnderTest a =
        new NodeUnderTest(
                NodeUnderTest.config("A", new Limits(64, 1, 1_024)),
                new FragileStore(),
                (_, event) -> told.add(event.toString()))
            .step();
    PlayedPeer b = PlayedPeer.connected(a, "B").says(marker(1, of, 0));
    PlayedPeer c = PlayedPeer.connected(a, "C").says(coins(1, 1, 5), marker(2, of, 1));
    assertThat(told)
        .containsExactly(
            "MarkerReceived[from=B, id=0.1, snapshot=B.1.1]",
            "StateRecorded[snapshot=B.1.1, state=State[balance=1000, sent={}, received={},"
                + " early={}], cause=null]",
            "MarkerSent[to=B, id=0.1, snapshot=B.1.1]",
            "MarkerSent[to=C, id=0.1, snapshot=B.1.1]",
            "ChannelClosed[from=B, snapshot=B.1.1, inFlight=[]]",
            "Received[from=C, id=0.1, message=Coins[number=1, amount=5, padding=0],"
                + " inFlight=[B.1.1]]",
            "MarkerReceived[from=C, id=0.2, snapshot=B.1.1]",
            "ChannelClosed[from=C, snapshot=B.1.1, inFlight=[Coins[number=1, amount=5, padding=0]]]",
            "PartComplete[part=%s]"
                .formatted(a.access().part(new SnapshotId("B", 1, 1)).orElseThrow()));
    told.clear();
    b.says(decision(2, of), marker(3, new SnapshotId("B", 1, 2), 0));
    c.says(coins(3, 2, 5), coins(4, 3, 5));
    assertThat(told.getLast())
        .startsWith("SnapshotFailed[snapshot=B.1.2, reason=A has recorded 1 messages in flight");
  }

  @Test
  void aFailedSnapshotIsReportedWithItsReason() {
    NodeUnderTest a =
        new NodeUnderTest(
                NodeUnderTest.config("A", 1),
                new FragileStore(),
                (_, event) -> told.add(event.toString()))
            .step();
    SnapshotId of = new SnapshotId("B", 1, 1);
    PlayedPeer b = PlayedPeer.connected(a, "B").says(marker(1, of, 0));
    told.clear();
    b.says(decision(2, of));
    a.soon();
    assertThat(told).isEmpty();
    Frame incomplete = decision(3, new SnapshotId("B", 1, 2));
    b.says(
        PlayedPeer.entry(
            incomplete.getEntry().toBuilder()
                .setDecision(
                    incomplete.getEntry().getDecision().toBuilder()
                        .setStatus(Decision.Status.INCOMPLETE)
                        .setReason("no report from C"))));
    a.soon();
    assertThat(told)
        .containsExactly("SnapshotFailed[snapshot=B.1.2, reason=INCOMPLETE: no report from C]");
    a.initiate("request", Duration.ofSeconds(1));
    a.after(Duration.ofSeconds(1));
    assertThat(told.getLast())
        .isEqualTo("SnapshotFailed[snapshot=A.1.1, reason=INCOMPLETE: no report from C]");
  }

  @Test
  void aWatcherIsToldFromThenOn() throws Exception {
    List<String> seen = new ArrayList<>();
    ObservedNode running = new ObservedNode(true, store).pay(1);
    running.engine.post(
        access -> access.observe(event -> seen.add(event.getClass().getSimpleName())));
    running.pay(1).snapshot();
    running.engine.post(access -> access.observe(null));
    running.pay(1);
    assertThat(seen).containsExactly("Sent", "StateRecorded", "MarkerSent");
    assertThat(told)
        .containsExactly("1 Sent", "2 Sent", "3 StateRecorded", "4 MarkerSent", "5 Sent");
    ObservedNode unobserved = new ObservedNode(false, new MemoryStore());
    unobserved.engine.post(access -> access.observe(event -> seen.add(event.toString())));
    unobserved.pay(2);
    assertThat(seen).hasSize(5).last().asString().startsWith("Sent[to=B, id=0.2,");
  }

  @Test
  void anUnobservedIncarnationTakesANumber() throws Exception {
    new ObservedNode(true, store).pay(1);
    new ObservedNode(false, store).pay(1);
    new ObservedNode(true, store).pay(1);
    assertThat(told).containsExactly("1 Sent", "3 Resumed", "4 Sent");
  }

  /**
   * If a process crashes after a commit, but before it calls the observer, the observer must be
   * able to notice that events are missing.
   */
  @Test
  void durableButUnreportedEventsTakeNumbers() throws Exception {
    Store dies =
        new Store() {
          private int commits;

          @Override
          public void commit(Batch batch) throws StoreException {
            store.commit(batch);
            if (++commits == 2) {
              throw new StoreException("power loss");
            }
          }

          @Override
          public void scan(
              String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
              throws StoreException {
            store.scan(prefix, from, limit, visitor);
          }

          @Override
          public void close() {}
        };
    new ObservedNode(true, dies).pay(2);
    assertThat(told).isEmpty();
    new ObservedNode(true, store);
    assertThat(told).containsExactly("3 Resumed");
  }

  @Test
  void eventsThatAreNotDurableAreNeverReported() throws Exception {
    Store full =
        new Store() {
          private int commits;

          @Override
          public void commit(Batch batch) throws StoreException {
            if (++commits == 2) {
              throw new StoreException("full");
            }
            store.commit(batch);
          }

          @Override
          public void scan(
              String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
              throws StoreException {
            store.scan(prefix, from, limit, visitor);
          }

          @Override
          public void close() {}
        };
    new ObservedNode(true, full).pay(2);
    new ObservedNode(true, store).pay(1);
    assertThat(told).containsExactly("1 Resumed", "2 Sent");
  }

  @Test
  void anUndoneCallLeavesNoGapInTheNumbers() throws Exception {
    ObservedNode running = new ObservedNode(true, store).pay(1);
    running.engine.post(access -> {
      running.purse.pay("B", 1, 0, access);
      throw new IllegalStateException("undo this");
    });
    running.pay(1);
    assertThat(told).containsExactly("1 Sent", "2 Sent");
  }

  @Test
  void anUnobservedFirstIncarnationTakesANumber() throws Exception {
    new ObservedNode(false, store).pay(1);
    new ObservedNode(true, store);
    assertThat(told).containsExactly("2 Resumed");
  }
}
