package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.report;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.saved.SavedEntries;
import cutline.runtime.saved.SavedInitiation;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.saved.SavedRecording;
import cutline.runtime.store.Batch;
import cutline.runtime.store.OtherProcessException;
import cutline.runtime.store.Store;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Report;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryTest {

  private static final byte[] NONSENSE = "no purse".getBytes(StandardCharsets.UTF_8);

  private static FragileStore store() {
    NodeUnderTest a = NodeUnderTest.named("A");
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.pay("B", 5);
    a.pay("B", 6);
    a.initiate("request", Duration.ofMinutes(1));
    Report failed = Report.newBuilder().setFailed("B is tired").build();
    b.says(
        acknowledgement(1),
        marker(1, new SnapshotId("B", 1, 1), 0),
        coins(2, 1, 5),
        report(3, new SnapshotId("A", 1, 1), failed));
    PlayedPeer.connected(a, "C").says(coins(1, 1, 5));
    return a.store;
  }

  private static void restart(FragileStore store) throws Store.StoreException {
    new Engine<>(
        NodeUnderTest.config("A", 2),
        new Purse(0, Purse.Habit.KEEP),
        new PurseCodec(0),
        store,
        (_, _) -> {},
        new Told(),
        0);
  }

  private static String firstKey(FragileStore store, String prefix) {
    String[] first = new String[1];
    store.scan(prefix, (key, _) -> first[0] = first[0] == null ? key : first[0]);
    assertThat(first[0]).as("a key that begins with '%s'", prefix).isNotNull();
    return first[0];
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "process",
        "peer B",
        "entries B ",
        "recording B.1.1",
        "part B.1.1 0",
        "decisions A",
        "initiation A.1.1",
        "report A.1.1 B"
      })
  void aCorruptValueIsNamed(String prefix) throws Exception {
    FragileStore store = store();
    String key = firstKey(store, prefix);
    Batch batch = new Batch();
    batch.put(key, NONSENSE);
    store.commit(batch);
    assertThatThrownBy(() -> restart(store))
        .isInstanceOf(Store.StoreException.class)
        .hasMessageStartingWith("the value of '" + key + "' is corrupt: ");
  }

  static Stream<Arguments> impossibleValues() {
    List<Long> three = List.of(0L, 0L, 0L);
    return Stream.of(
        arguments("entries B ", SavedEntries.newBuilder(), "it has no entries"),
        arguments(
            "recording B", SavedRecording.newBuilder().addAllArrived(three), "number of processes"),
        arguments(
            "recording B",
            SavedRecording.newBuilder().addAllAnnounced(three),
            "number of processes"),
        arguments(
            "initiation A",
            SavedInitiation.newBuilder().setDecision(Decision.getDefaultInstance()),
            "an unknown status"),
        arguments(
            "peer B",
            SavedPeer.newBuilder().setReceivedAbove(ByteString.fromHex("02")),
            "is FIFO now"));
  }

  @ParameterizedTest
  @MethodSource("impossibleValues")
  void anImpossibleValueIsExplained(String prefix, MessageLite.Builder value, String reason)
      throws Exception {
    FragileStore store = store();
    Batch batch = new Batch();
    batch.put(firstKey(store, prefix), value.build().toByteArray());
    store.commit(batch);
    assertThatThrownBy(() -> restart(store)).hasMessageEndingWith(reason);
  }

  @Test
  void aMissingEntryIsNoticed() throws Exception {
    FragileStore store = store();
    Batch batch = new Batch();
    batch.delete(firstKey(store, "entries B "));
    store.commit(batch);
    assertThatThrownBy(() -> restart(store))
        .isInstanceOf(Store.StoreException.class)
        .hasMessageMatching("the value of 'entries B \\d+' is corrupt: entry 2 is missing");
  }

  @Test
  void aMissingEndOfALogIsNoticed() throws Exception {
    FragileStore store = store();
    Batch batch = new Batch();
    batch.deletePrefix("entries B ");
    store.commit(batch);
    assertThatThrownBy(() -> restart(store))
        .isInstanceOf(Store.StoreException.class)
        .hasMessageMatching("the log to B ends at entry 1 but should end at entry \\d+");
  }

  @Test
  void theFirstStepMakesTheStartDurable() {
    FragileStore store = new FragileStore();
    NodeUnderTest a = new NodeUnderTest(NodeUnderTest.config("A", 1), store);
    assertThat(store.count("")).isZero();
    a.step();
    assertThat(store.count("process")).isOne();
    assertThat(store.count("state")).isOne();
  }

  @Test
  void anUntouchedStoreIsFine() throws Exception {
    restart(store());
  }

  @Test
  void aProcessMustBeOneOfItsTopology() {
    Topology topology = World.complete("A", "B");
    assertThatThrownBy(() -> NodeConfig.of("bank", "X", topology, () -> 1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("X is not one of [A, B]");
  }

  @ParameterizedTest
  @CsvSource({"bank, B", "another bank, A"})
  void aStoreBelongsToOneProcess(String system, String name) {
    NodeUnderTest a = NodeUnderTest.named("A");
    NodeConfig other = NodeConfig.of(system, name, World.complete("A", "B", "C"), () -> 2);
    assertThatThrownBy(() -> a.restarted(other)).hasCauseInstanceOf(OtherProcessException.class);
  }

  /**
   * If a process could start with a different topology, messages to a removed process would be lost
   * silently.
   */
  @Test
  void aStoreBelongsToOneTopology() {
    NodeUnderTest a = NodeUnderTest.named("A");
    a.pay("C", 5);
    for (Topology other : List.of(World.complete("A", "B"), World.complete("A", "B", "C", "D"))) {
      assertThatThrownBy(() -> a.restarted(NodeConfig.of("bank", "A", other, () -> 2)))
          .hasRootCauseMessage(
              "it was created for a different topology, with the processes A, B, C and with"
                  + " channels to B, C and from B, C; the processes are now "
                  + String.join(", ", other.names()));
    }
  }
}
