package cutline.runtime.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.node.World.Mix;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.ProcessPart;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredProcessTest {

  private static final Mix TRAFFIC = new Mix(500, 0, 0, 0, 0);

  /** Simulates a user who restores a system by hand after one process has lost its data. */
  @Test
  void allCanBeRestoredWithAnOldCopyOfOne() throws Exception {
    World world = World.of(3, "A", "B", "C").run(30, TRAFFIC);
    world.request("B", "first");
    world.run(30, TRAFFIC).settle();
    SnapshotResult<State, Coins> snapshot = world.complete().getFirst();
    SnapshotId id = Objects.requireNonNull(snapshot.id());
    assertThat(snapshot.channels()).isNotEmpty();
    FragileStore copy = world.host("A").store.copy();
    for (int start = 0; start < 3; start++) {
      world.crash("A");
      world.start("A");
      world.run(20, TRAFFIC).settle();
    }
    Map<String, Long> incarnations = StoredProcess.read(world.host("B").store).incarnations();

    // A starts a restore, but loses its disk before it can decide.
    world.requestRestore("A", snapshot, World.LONG);
    while (world.host("A").restoring().isEmpty()) {
      assertThat(world.step()).isTrue();
    }
    world.crash("A");
    world.runFor(World.LONG);
    assertThat(world.host("B").restoring()).contains(id);
    world.crash("B");
    world.crash("C");
    world.host("A").store.replace(copy);

    for (String name : world.topology.names()) {
      FragileStore store = world.host(name).store;
      assertThat(StoredProcess.read(store).processes()).containsExactly("A", "B", "C");
      assertThat(StoredProcess.canRestore(store, id)).isTrue();
      assertThat(StoredProcess.tag(store, id)).isNotZero().isEqualTo(StoredProcess.tag(copy, id));
      assertThat(StoredProcess.canRestore(store, new SnapshotId("B", 1, 2))).isFalse();
      StoredProcess.restore(store, id, 1, "by hand", incarnations.getOrDefault(name, 0L));
    }
    world.topology.names().forEach(world::start);
    world.settle().assertTogether();
    assertThat(world.topology.names())
        .allSatisfy(name -> assertThat(world.host(name).restoring()).isEmpty());
    world.run(60, TRAFFIC).settle();
    world.request("C", "later");
    world.settle();
    assertThat(
            world.complete().getLast().states().values().stream().mapToLong(State::balance).sum())
        .isEqualTo(3L * World.SHARE);
  }

  @ParameterizedTest
  @EnumSource
  void aNewProcessStartsWithTheStateMessagesAndEntriesOfItsPart(ChannelOrder order)
      throws Exception {
    ByteString five = PlayedPeer.coins(1, 1, 5).getEntry().getMessage();
    KeyedEntry entry = StoredProcess.entry("book", "key", "value".getBytes(UTF_8));
    ProcessPart.Builder part = ProcessPart.newBuilder().setProcess("A");
    part.setEntries(KeyedEntries.newBuilder().addEntries(entry).build().toByteString());
    part.getLocalBuilder()
        .setState(SnapshotScene.state(70))
        .addChannelsBuilder()
        .setFrom("B")
        .addMessages(five);

    NodeUnderTest a = create(order, part);
    assertThat(a.purse.capture().balance()).isEqualTo(75);
    a.act(() ->
        assertThat(a.access().keyedState("book", String.class)).isEqualTo(Map.of("key", "value")));
    assertThat(a.told.failures).isEmpty();
    assertThat(create(order, part.clearLocal()).purse.capture().balance())
        .isEqualTo(NodeUnderTest.SHARE);
  }

  private static NodeUnderTest create(ChannelOrder order, ProcessPart.Builder part)
      throws Exception {
    FragileStore store = new FragileStore();
    assertThat(StoredProcess.systemOf(store)).isEmpty();
    assertThatThrownBy(() -> StoredProcess.read(store)).hasMessageContaining("doesn't contain");
    StoredProcess.create(store, "bank", order, part.build(), EntrySource.EMPTY);
    assertThat(StoredProcess.systemOf(store)).hasValue("bank");
    return new NodeUnderTest(
            NodeConfig.of("bank", "A", Topology.complete(List.of("A", "B"), order)), store)
        .step();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void anInterruptedCreationIsRefusedUntilItHasStartedOver(int commits) throws Exception {
    FragileStore store = new FragileStore();
    store.crashAfter(commits);
    NodeConfig config = NodeUnderTest.config("A", 1);
    assertThatThrownBy(() -> createWithEntries(store, 100)).isInstanceOf(FragileStore.Crash.class);
    assertThat(store.count("keyed ")).isBetween(commits - 1, 99);
    assertThat(StoredProcess.systemOf(store)).isEmpty();
    assertThatThrownBy(() -> new NodeUnderTest(config, store)).hasMessageContaining("startFrom");

    createWithEntries(store, 3);
    assertThat(new NodeUnderTest(config, store).step().store.count("keyed ")).isEqualTo(3);
  }

  private static void createWithEntries(FragileStore store, int count) throws Exception {
    KeyedEntries.Builder entries = KeyedEntries.newBuilder();
    for (int key = 0; key < count; key++) {
      entries.addEntries(StoredProcess.entry("book", "" + key, new byte[50_000]));
    }
    ProcessPart.Builder part =
        ProcessPart.newBuilder().setProcess("A").setEntries(entries.build().toByteString());
    StoredProcess.create(store, "bank", ChannelOrder.FIFO, part.build(), EntrySource.EMPTY);
  }
}
