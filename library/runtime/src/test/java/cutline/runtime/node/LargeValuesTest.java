package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.wire.ProcessPart;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Drives each writer past the largest value that a {@link FragileStore} accepts. */
class LargeValuesTest {

  private static final int LARGE = 2 * BufferedStore.CHUNK_BYTES + 1;

  @Test
  @Tag("repeated")
  @Tag("large")
  void largeStatesBacklogsAndPurgesSurviveCrashesAndRestores() {
    for (long seed = 1; seed <= Math.ceilDiv(Integer.getInteger("cutline.repeat", 1), 10); seed++) {
      World world =
          new World(
              seed,
              World.complete("A", "B"),
              new PurseCodec(LARGE),
              Purse.Habit.KEEP,
              same -> same);
      World.Host a = world.host("A");
      a.post(access -> {
        for (int key = 0; key < 100; key++) {
          access.keyedState("book", String.class).put("" + key, "x".repeat(50_000));
        }
      });
      world.settle().separate("A", "B");
      for (int payment = 0; payment < 60; payment++) {
        world.host("B").pay("A", 1, 60_000);
      }
      world.request("A", "with many messages in flight");
      a.post(access -> access.keyedState("book", String.class).clear());
      world.runUntil(world.now);
      world.join("A", "B");
      var snapshot = world.settle().complete().getFirst();
      assertThat(snapshot.channels().values()).singleElement().matches(all -> all.size() == 60);

      world.run(60, new World.Mix(300, 20, 20, 20, 30, 60_000)).settle();
      world.restore(world.requestRestore("B", snapshot, World.LONG)).crash("A");
      world.settle().assertTogether();

      int[] size = {0};
      a.post(access -> size[0] = access.keyedState("book", String.class).size());
      world.settle();
      assertThat(size).containsExactly(100);
    }
  }

  @Test
  void aValueThatGrowsAndShrinksLeavesNoChunkBehind() throws Exception {
    BufferedStore store = new BufferedStore(new FragileStore());
    Random random = new Random(1);
    int oldSize = 0;
    for (int size : new int[] {0, LARGE, LARGE - 1, BufferedStore.CHUNK_BYTES, LARGE, 1}) {
      byte[] value = new byte[size];
      random.nextBytes(value);
      store.putChunks("state", value, oldSize);
      store.commit();
      oldSize = size;
      assertThat(store.getChunks("state")).isEqualTo(value);
    }
  }

  @Test
  void aNewStoreSplitsTheStateAndTheMessagesOfItsPart() throws Exception {
    ProcessPart.Builder part = ProcessPart.newBuilder().setProcess("A");
    var channel =
        part.getLocalBuilder().setState(ByteString.copyFrom(new byte[LARGE])).addChannelsBuilder();
    for (int message = 0; message < 40; message++) {
      channel.setFrom("B").addMessages(ByteString.copyFrom(new byte[60_000]));
    }
    FragileStore store = new FragileStore();

    StoredProcess.create(store, "bank", ChannelOrder.FIFO, part.build(), EntrySource.EMPTY);

    assertThat(Map.of("state", store.count("state"), "replay", store.count("replay")))
        .isEqualTo(Map.of("state", 3, "replay", 3));
  }
}
