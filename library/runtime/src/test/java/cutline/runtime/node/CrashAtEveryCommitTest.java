package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.node.World.Channels;
import cutline.runtime.node.World.Mix;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.SavedProcess;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Repeats a run with two snapshots. Each time, a process crashes right before or right after a
 * different commit, and restarts from its store. Nothing may be lost, and both snapshots must
 * complete.
 */
class CrashAtEveryCommitTest {

  /** Messages are so large that a report that contains several of them must be split up. */
  private static final Mix TRAFFIC = new Mix(500, 0, 0, 0, 30_000);

  private final List<SnapshotResult<State, Coins>> snapshots = new ArrayList<>();
  private int fragmentedReports;

  private World history(Channels kind, long seed, String victim, Consumer<FragileStore> fate) {
    // With seed 1, the state is so large that a report that contains it must be split.
    PurseCodec codec = new PurseCodec(seed == 1 ? 50_000 : 0);
    World world =
        new World(
            seed, kind.topology(seed, "A", "B", "C"), codec, Purse.Habit.KEEP, config -> config);
    FragileStore store = world.host(victim).store;
    fate.accept(store);
    world.run(100, TRAFFIC);
    world.request("A", "first");
    world.request("B", "second");
    world.run(200, TRAFFIC).settle().repeatRequests();
    snapshots.addAll(world.audit());
    for (String initiator : List.of("A", "B")) {
      fragmentedReports += world.host(initiator).store.count("report ") > 3 ? 1 : 0;
    }
    return world;
  }

  @Test
  void nothingIsLostIfAnInitiatorCrashes() throws MalformedException {
    nothingIsLost(Channels.FIFO, 1, "A");
  }

  @Test
  @Tag("large")
  @Tag("long")
  void nothingIsLostIfAnotherProcessCrashesOnNonFifoChannels() throws MalformedException {
    nothingIsLost(Channels.NON_FIFO, 2, "C");
  }

  @ParameterizedTest
  @CsvSource({"FIFO,2,B", "FIFO,3,C", "NON_FIFO,3,A", "NON_FIFO,1,B"})
  @Tag("endurance")
  void nothingIsLost(Channels kind, long seed, String victim) throws MalformedException {
    int commits = history(kind, seed, victim, _ -> {}).host(victim).store.commits();
    assertThat(commits).isGreaterThan(25);
    for (int commit = 1; commit <= commits; commit++) {
      int at = commit;
      assertRuns(
          history(kind, seed, victim, store -> store.crashBefore(at)), victim, at == 1 ? 1 : 2);
      assertRuns(history(kind, seed, victim, store -> store.crashAfter(at)), victim, 2);
    }
    assertThat(snapshots.stream().filter(snapshot -> !snapshot.channels().isEmpty()).count())
        .as("snapshots with coins in flight, out of %d", snapshots.size())
        .isGreaterThan(snapshots.size() / 2);
    assertThat(fragmentedReports)
        .as("snapshots with a report in several fragments, out of %d", snapshots.size())
        .isGreaterThan(snapshots.size() / 8);
  }

  /** Keeps an entry for each of the last four messages from each sender. */
  private static final Purse.Habit RECEIPTS =
      (_, from, coins, sender) -> {
        Map<String, String> receipts = sender.keyedState("receipts", String.class);
        receipts.put(from + coins.number(), " ".repeat(20_000));
        receipts.remove(from + (coins.number() - 4));
      };

  private static Set<String> receipts(State state) {
    Set<String> keys = new TreeSet<>();
    state
        .received()
        .forEach((from, last) -> {
          for (long number = Math.max(1, last - 3); number <= last; number++) {
            keys.add("receipts " + from + number);
          }
        });
    return keys;
  }

  /** B crashes while it changes its keyed state, records it, or sends it to A in several pieces. */
  @Test
  void keyedStateMatchesTheSnapshot() throws Exception {
    int commits = keyedHistory(_ -> {});

    for (int commit = 1; commit <= commits; commit++) {
      int at = commit;
      keyedHistory(store -> store.crashBefore(at));
      keyedHistory(store -> store.crashAfter(at));
    }
    assertThat(snapshots).anyMatch(snapshot -> !snapshot.channels().isEmpty());
  }

  private int keyedHistory(Consumer<FragileStore> fate) throws Exception {
    World world =
        new World(2, World.complete("A", "B", "C"), new PurseCodec(0), RECEIPTS, config -> config);
    Mix transfers = new Mix(500, 0, 0, 0, 0);
    fate.accept(world.host("B").store);
    world.run(60, transfers).settle().run(20, transfers);
    world.host("B").pay("A", 1, 0);
    world.request("A", "first");
    SnapshotResult<State, Coins> snapshot = world.run(60, transfers).settle().audit().getFirst();
    snapshots.add(snapshot);
    SnapshotId id = Objects.requireNonNull(snapshot.id());
    CompletableFuture<SortedMap<String, KeyedPiece>> fetched = new CompletableFuture<>();
    world.host("A").post(access -> access.fetchKeyedState(id, World.LONG, fetched));
    world.run(60, transfers).settle();
    assertThat(fetched).isCompleted();
    for (String name : List.of("A", "B", "C")) {
      assertThat(
              KeyedEntries.parseFrom(
                      Objects.requireNonNull(fetched.resultNow().get(name)).getEntries())
                  .getEntriesList())
          .extracting(KeyedEntry::getKey)
          .containsExactlyElementsOf(receipts(Objects.requireNonNull(snapshot.states().get(name))));
      Set<String> stored = new TreeSet<>();
      new BufferedStore(world.host(name).store)
          .scan(
              "keyed ",
              KeyedEntries.parser(),
              (_, chunk) -> {
                for (KeyedEntry entry : chunk.getEntriesList()) {
                  var _ =
                      entry.hasValue() ? stored.add(entry.getKey()) : stored.remove(entry.getKey());
                }
              });
      assertThat(stored).isEqualTo(receipts(world.host(name).state()));
    }
    return world.host("B").store.commits();
  }

  private static void assertRuns(World world, String victim, long incarnation)
      throws MalformedException {
    assertThat(world.host(victim).incarnations).isEqualTo(2);
    byte[] process = world.host(victim).store.get("process");
    assertThat(Untrusted.parse(SavedProcess.parser(), process).getIncarnation())
        .isEqualTo(incarnation);
  }
}
