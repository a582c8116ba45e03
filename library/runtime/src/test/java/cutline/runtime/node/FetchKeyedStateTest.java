package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.entry;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.runtime.ChannelLimits;
import cutline.runtime.NodeConfig;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import cutline.runtime.wire.KeyedRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchKeyedStateTest extends RestoreScene {

  private final CompletableFuture<SortedMap<String, KeyedPiece>> fetched = fetch(FIRST);

  private CompletableFuture<SortedMap<String, KeyedPiece>> fetch(SnapshotId id) {
    CompletableFuture<SortedMap<String, KeyedPiece>> result = new CompletableFuture<>();
    a.act(() -> a.access().fetchKeyedState(id, TIMEOUT, result));
    return result;
  }

  private static KeyedRequest.Builder request(SnapshotId id, String after, int more) {
    return KeyedRequest.newBuilder()
        .setSnapshot(SnapshotIds.encode(id))
        .setAfter(after)
        .setMore(more);
  }

  private static Frame asks(SnapshotId id, String after, int more) {
    return entry(Entry.newBuilder().setKeyedRequest(request(id, after, more)));
  }

  /** Returns a piece with one entry, whose key is {@code after}. */
  private static Frame piece(String after, String next, int more) {
    KeyedEntries entries =
        KeyedEntries.newBuilder().addEntries(KeyedEntry.newBuilder().setKey(after)).build();
    return entry(
        Entry.newBuilder()
            .setKeyedPiece(
                KeyedPiece.newBuilder()
                    .setRequest(request(FIRST, after, more))
                    .setEntries(entries.toByteString())
                    .setContinuesAfter(next)));
  }

  private static List<String> requests(PlayedPeer peer) {
    return peer.entries().stream()
        .filter(Entry::hasKeyedRequest)
        .map(entry -> entry.getKeyedRequest().getAfter())
        .toList();
  }

  @Test
  void reorderedAndRepeatedPiecesAreAddedOnceAndInOrder() throws Exception {
    b.says(piece("y", "z", 0), piece("", "x", 2));
    assertThat(requests(b)).containsExactly("");
    b.says(piece("x", "y", 1));
    assertThat(requests(b)).containsExactly("", "z");
    b.says(piece("", "x", 2), piece("z", "", 7), piece("z", "", 7));
    assertThat(fetched).isNotDone();
    c.says(piece("", "", 7), piece("", "", 7));

    assertThat(fetched).isCompleted();
    assertThat(
            KeyedEntries.parseFrom(
                    Objects.requireNonNull(fetched.resultNow().get("B")).getEntries())
                .getEntriesList())
        .map(KeyedEntry::getKey)
        .containsExactly("", "x", "y", "z");
  }

  @Test
  void aPeerThatSendsMorePiecesThanRequestedIsNamedAtTheDeadline() {
    b.says(piece("", "", 7));
    IntStream.range(0, 8).forEach(key -> c.says(piece("" + key, "", 0)));
    c.says(piece("", "", 7));
    assertThat(a.soon().engine.nextStep()).isEqualTo(TIMEOUT.toNanos());
    a.after(TIMEOUT.toNanos() - a.now);

    assertThat(fetched.exceptionNow()).hasMessage("the keyed state of C didn't arrive in time");
  }

  @Test
  void aRestoreEndsTheTransfer() {
    restoreFirst();
    assertThat(fetched.exceptionNow()).hasMessage("snapshot A.1.1 was restored meanwhile");
  }

  @Test
  void aSnapshotIsFetchedOnceAtATimeAndWithAtMost63Others() {
    for (int number = 1; number <= 65; number++) {
      assertThat(fetch(new SnapshotId("A", 1, number))).isNotDone();
      assertThat(a.told.failures).hasSize(number < 65 ? 1 : 2);
    }
    assertThat(a.told.failures).allMatch(failure -> failure.endsWith("is still in flight"));
  }

  private SnapshotId cutNinePieces() {
    a.act(() ->
        IntStream.range(0, 9)
            .forEach(key ->
                a.access().keyedState("book", String.class).put("" + key, " ".repeat(30_000))));
    return ((Initiation.Started) a.initiate("second", TIMEOUT)).id();
  }

  @Test
  void aLargeStateIsReadAFewPiecesPerStep() {
    SnapshotId id = cutNinePieces();
    assertThat(b.says(asks(id, "", 2)).entries()).filteredOn(Entry::hasKeyedPiece).hasSize(3);
    assertThat(c.says(asks(id, "book 7", 2)).entries()).filteredOn(Entry::hasKeyedPiece).hasSize(1);

    assertThat(fetch(id)).isNotDone();
    assertThat(a.engine.nextStep()).isEqualTo(a.now + 1);
  }

  @Test
  void aFloodOfRequestsDoesNotDisplaceThoseOfAnotherPeer() {
    b.arrive(asks(FIRST, "", 0));
    c.says(Collections.nCopies(70, asks(FIRST, "", 0)).toArray(Frame[]::new));
    assertThat(b.entries().getLast().hasKeyedPiece()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {577, 578})
  void aKeyThatIsTooLongEndsTheConnection(int length) {
    assertThat(b.says(asks(FIRST, "k".repeat(length), 0)).isClosed()).isEqualTo(length > 577);
    assertThat(c.says(piece("", "k".repeat(length), 0)).isClosed()).isEqualTo(length > 577);
  }

  @Test
  void anUnknownInitiatorEndsTheConnection() {
    assertThat(b.says(asks(new SnapshotId("X", 1, 1), "", 0)).isClosed()).isTrue();
  }

  /** A reading holds old values in memory, even after its snapshot has failed. */
  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void aReadingEndsOnlyIfItsPeerStopsAsking(int pause) {
    SnapshotId id = cutNinePieces();
    b.says(asks(id, "", 0));
    a.act(() -> a.access().cancel("second"));
    IntStream.range(0, 3).forEach(_ -> a.after(Duration.ofSeconds(pause)));

    Entry answer = b.says(asks(id, "book 0", 0)).entries().getLast();
    assertThat(answer.getKeyedPiece().getFailed().isEmpty()).isEqualTo(pause == 1);
  }

  @Test
  void anIdleProcessWakesUpToEndAnAbandonedReading() {
    SnapshotId id = cutNinePieces();
    b.says(asks(id, "", 0));
    a.act(() -> a.access().cancel("second"));
    long end = a.now + Duration.ofSeconds(20).toNanos();
    while (a.engine.nextStep() < end) {
      a.after(Duration.ofNanos(Math.max(0, a.engine.nextStep() - a.now)));
    }

    Entry answer = b.says(asks(id, "book 0", 0)).entries().getLast();
    assertThat(answer.getKeyedPiece().getFailed()).isNotEmpty();
  }

  /** Each of the two pieces has 2 bytes. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void theEntriesOfAllProcessesShareOneLimit(int limit) {
    NodeConfig config =
        NodeUnderTest.config("A", ChannelLimits.DEFAULT, new SnapshotLimits(16, 0, 0, limit));
    NodeUnderTest small = new NodeUnderTest(config, new FragileStore()).step();
    CompletableFuture<SortedMap<String, KeyedPiece>> result = new CompletableFuture<>();
    small.act(() -> small.access().fetchKeyedState(FIRST, TIMEOUT, result));
    List.of("B", "C").forEach(peer -> PlayedPeer.connected(small, peer).says(piece("", "", 7)));

    assertThat(result).isDone();
    assertThat(result.isCompletedExceptionally()).isEqualTo(limit < 4);
  }
}
