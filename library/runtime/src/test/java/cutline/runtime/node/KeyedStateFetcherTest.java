package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedPiece;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyedStateFetcherTest {

  @ParameterizedTest
  @CsvSource({"FIFO, 1", "NON_FIFO, 2", "NON_FIFO, 3", "MIXED, 4"})
  void everyEntryArrivesOnceDespiteCrashesAndLostConnections(World.Channels channels, long seed)
      throws Exception {
    World world =
        new World(
                seed,
                channels.topology(seed, "A", "B"),
                new PurseCodec(0),
                Purse.Habit.KEEP,
                config -> config)
            .settle();
    List<String> keys = IntStream.range(1_000, 1_300).mapToObj(i -> "é" + i).toList();
    String value = " ".repeat(20_000);
    world
        .host("B")
        .post(
            access -> keys.forEach(key -> access.keyedState("book", String.class).put(key, value)));
    world.settle().request("A", "first");
    SnapshotId id = Objects.requireNonNull(world.settle().audit().getFirst().id());
    world
        .host("B")
        .post(access ->
            access.keyedState("book", String.class).keySet().removeIf(key -> key.endsWith("7")));

    CompletableFuture<SortedMap<String, KeyedPiece>> fetched = new CompletableFuture<>();
    world.host("A").post(access -> access.fetchKeyedState(id, World.LONG, fetched));
    World.Mix noFaults = new World.Mix(0, 0, 0, 0, 0);
    world.run(10, noFaults).cut("A", "B");
    world.run(20, noFaults).crash("B");
    assertThat(fetched).isNotDone();
    world.run(300, new World.Mix(0, 0, 50, 0, 0)).settle();

    assertThat(fetched).isCompleted();
    assertThat(
            KeyedEntries.parseFrom(
                    Objects.requireNonNull(fetched.resultNow().get("B")).getEntries())
                .getEntriesList())
        .extracting(entry -> entry.getKey().substring("book ".length()))
        .isEqualTo(keys);
  }
}
