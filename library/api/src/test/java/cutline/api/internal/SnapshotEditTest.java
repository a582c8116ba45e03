package cutline.api.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import cutline.api.Codec;
import cutline.api.GlobalSnapshot;
import cutline.runtime.wire.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits snapshots in which A, B and C each have their own name as a key, and as a timer. */
class SnapshotEditTest {

  private static final Codec<Long, Long> CODEC = Codec.json(Long.class, Long.class);
  private static final Instant DUE = Instant.EPOCH;

  @TempDir private Path directory;

  private GlobalSnapshot<Long, Long> withMessageTo(String receiver) throws IOException {
    SnapshotFile.Builder file = SnapshotFile.newBuilder().setSnapshot("A.1.1");
    ByteString one = ByteString.copyFrom(CODEC.encodeState(1L));
    for (String process : List.of("A", "B", "C")) {
      var local = file.addPartsBuilder().setProcess(process).getLocalBuilder().setState(one);
      if (process.equals(receiver)) {
        local.addChannelsBuilder().setFrom("C").addMessages(one);
      }
    }
    SnapshotFiles.write(directory.resolve("saved"), file.build(), Map.of());
    var snapshot = GlobalSnapshot.load(directory.resolve("saved"), CODEC);
    for (String process : snapshot.states().keySet()) {
      snapshot = withKeys(snapshot, process, process).withTimers(process, Map.of(process, DUE));
    }
    return saved(snapshot);
  }

  private static GlobalSnapshot<Long, Long> withKeys(
      GlobalSnapshot<Long, Long> snapshot, String process, String... keys) {
    Map<String, Long> values = new TreeMap<>();
    List.of(keys).forEach(key -> values.put(key, 1L));
    return snapshot.withKeyedState(process, "stock", Long.class, values);
  }

  private GlobalSnapshot<Long, Long> saved(GlobalSnapshot<Long, Long> snapshot) throws IOException {
    snapshot.save(directory.resolve("saved"));
    return GlobalSnapshot.load(directory.resolve("saved"), CODEC);
  }

  private void assertRefused(GlobalSnapshot<Long, Long> snapshot, String... reasons) {
    Path file = directory.resolve("refused");
    assertThatIllegalStateException()
        .isThrownBy(() -> snapshot.save(file))
        .withMessageContainingAll(reasons)
        .withMessageContaining("until inFlight() and unanswered() are empty");
    assertThat(file).doesNotExist();
  }

  @Test
  void aReceiverMustKeepItsKeysAndTimers() throws IOException {
    var before = withMessageTo("A");
    var moved = withKeys(withKeys(before, "A"), "B", "A", "B");
    assertRefused(moved, "messages to A", "entry 'stock A'");
    assertRefused(moved.convert(CODEC, each -> each, each -> each), "entry 'stock A'");
    assertRefused(moved.without("C", "B", Long::sum), "entry 'stock A'");
    assertRefused(before.withTimers("A", Map.of()), "timer 'A'");
  }

  @Test
  void aReceiverCanGainKeysAndOtherProcessesCanLoseThem() throws IOException {
    var emptied = withKeys(withKeys(withMessageTo("A"), "A"), "B").withTimers("B", Map.of());
    assertThat(saved(withKeys(emptied, "A", "A", "B")).keyedState("A", "stock", Long.class))
        .containsOnlyKeys("A", "B");
  }

  @Test
  void aProcessCanLeaveWhileMessagesToItOrToItsHeirAreInFlight() throws IOException {
    for (String receiver : List.of("A", "B")) {
      var merged = withKeys(withKeys(withMessageTo(receiver), "A", "A", "B"), "B");
      assertThat(saved(merged.without("B", "A", Long::sum)).inFlight())
          .containsExactly(new GlobalSnapshot.InFlight<>("C", "A", 1L));
    }
  }

  @Test
  void theHeirMustHaveTheKeysThatTheMessagesToTheLeavingProcessNeed() throws IOException {
    var toOther = withKeys(withKeys(withMessageTo("B"), "B"), "C", "B", "C");
    assertRefused(toOther.without("B", "A", Long::sum), "messages to A", "entry 'stock B'");
    var left = withMessageTo("B").without("B", "A", Long::sum);
    assertRefused(withKeys(left, "A", "A"), "entry 'stock B'");

    var unaffected = withKeys(withKeys(withMessageTo("A"), "B"), "C", "B", "C");
    assertThat(saved(unaffected.without("B", "A", Long::sum)).inFlight()).hasSize(1);
  }

  @Test
  void twoTimersWithOneKeyMustBeCombinedFirst() throws IOException {
    var both = withMessageTo("B").withTimers("A", Map.of("A", DUE, "B", DUE.plusSeconds(1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> both.without("B", "A", Long::sum))
        .withMessageContainingAll("both have the timer 'B'", "withTimers");
    assertThat(saved(both.withTimers("B", Map.of()).without("B", "A", Long::sum)).timers("A"))
        .containsEntry("B", DUE.plusSeconds(1));
  }

  record Ranking(SortedSet<Long> scores) {}

  @Test
  void anEditCannotStoreWhatANodeWouldRefuse() throws IOException {
    var descending = new Ranking(new TreeSet<>(Comparator.reverseOrder()));
    var before = withMessageTo("A");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> before.withKeyedState("A", "best", Ranking.class, Map.of("", descending)))
        .withMessageContaining("can't be written and read back");
    var converted =
        before.convert(Codec.json(Ranking.class, Long.class), _ -> descending, each -> each);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> converted.save(directory.resolve("converted")))
        .withMessageContaining("can't be written and read back");
  }
}
