package cutline.runtime.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.journal.Makings;
import cutline.runtime.store.StoreKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What {@link JournalModelTest} leaves out: answers that go wrong, and what requests cost. */
class RecordedAnswersTest {

  private final Desk desk = new Desk();
  private final List<Desk.Attempt> running = new ArrayList<>();

  /** Returns a snapshot in which "charge" is open, and then answers that request. */
  private SnapshotId openAndAnswer(String answer) {
    desk.service = running::add;
    desk.ask("charge");
    SnapshotId open = desk.snapshot();
    running.removeFirst().outcome().answered(answer);
    desk.settle();
    return open;
  }

  private String blocked() {
    return desk.call(access -> access.blockedMessages().getFirst().id());
  }

  private int open() {
    return desk.call(access -> access.unacknowledged("bank"));
  }

  @Test
  void aDroppedAnswerStaysDropped() {
    desk.rejected.add("bad");
    SnapshotId open = openAndAnswer("bad");
    desk.restart();
    String id = blocked();
    desk.run(access -> access.drop(id));
    desk.rejected.clear();
    desk.restore(open);
    assertThat(open()).isZero();
    assertThat(desk.handled).isEmpty();
    assertThat(desk.attempted).containsExactly("charge");
  }

  @Test
  void aSnapshotThatHasAnAnswerInFlightDoesNotBringItBack() {
    desk.rejected.addAll(List.of("dropped", "discarded"));
    desk.ask("dropped");
    desk.ask("discarded");
    SnapshotId blocked = desk.snapshot();
    desk.service = attempt -> attempt.outcome().answered("new");
    desk.run(access -> access.drop(access.blockedMessages().getFirst().id()));
    desk.run(access -> access.discardAnswer(access.blockedMessages().getFirst().id()));
    desk.advance(Duration.ofDays(1));
    desk.rejected.clear();
    for (int i = 0; i < 2; i++) {
      desk.restore(blocked);
      desk.advance(Duration.ofDays(1));
    }
    assertThat(desk.handled).containsExactly("new", "new", "new");
    assertThat(desk.attempted).containsExactly("dropped", "discarded", "discarded");
  }

  @Test
  void anAnswerThatArrivesDuringARestoreIsRecorded() {
    desk.service = running::add;
    desk.ask("charge");
    SnapshotId open = desk.snapshot();
    desk.engine.post(access -> access.restore("restore", open, World.LONG));
    running.removeFirst().answer();
    desk.settle();
    assertThat(desk.handled).containsExactly("charge");
    assertThat(desk.attempted).containsExactly("charge");
  }

  @Test
  @SuppressWarnings("NullAway") // A missing HTTP header is null.
  void anInvalidKeyFailsOnlyItsOwnRequest() {
    var missing = desk.request(null, new CompletableFuture<>());
    var valid = desk.request("valid", new CompletableFuture<>());
    desk.settle();
    assertThat(missing.exceptionNow()).hasMessageContaining("1 to 200 ASCII");
    assertThat(valid).isCompletedWithValue(true);
  }

  @Test
  void aRestoreOfLargeRequestsCommitsInSmallBatches() {
    SnapshotId before = desk.snapshot();
    for (int i = 0; i < 400; i++) {
      String key = "key" + i;
      desk.run(access -> access.request("bank", key, "x".repeat(50_000)));
    }
    desk.restore(before);
    assertThat(desk.store.largestCommit).isLessThan(3L * desk.store.largeBatch);
    assertThat(desk.store.count(StoreKey.MAKING.key())).isEqualTo(400);
  }

  @Test
  void aRecordedAnswerBlocksUntilItIsDiscarded() {
    SnapshotId open = openAndAnswer("old");
    desk.rejected.add("old");
    desk.restore(open);
    assertThat(desk.attempted).containsExactly("charge");
    String id = blocked();
    desk.run(access -> access.discardAnswer(id));
    running.removeFirst().outcome().answered("new");
    desk.settle();
    desk.restore(open);
    assertThat(desk.handled).containsExactly("old", "new", "new");
    assertThat(desk.attempted).containsExactly("charge", "charge");
  }

  @Test
  void aBlockedAnswerCanBeDiscardedLongAfterwardsWithoutAnySnapshot() {
    desk.rejected.add("charge");
    desk.ask("charge");
    desk.advance(Duration.ofDays(1));
    desk.rejected.clear();
    String id = blocked();
    desk.run(access -> access.discardAnswer(id));
    assertThat(desk.handled).containsExactly("charge");
    desk.advance(Duration.ofDays(1));
    assertThat(desk.store.count(StoreKey.MAKING.key())).isZero();
  }

  @Test
  void aTwinAsksAgainIfItsAnswerWasDiscarded() {
    SnapshotId before = desk.snapshot();
    desk.ask("charge");
    desk.restore(before);
    Makings.Request listed =
        desk.call(access -> access.forgottenRequests(0).items().getFirst().request());
    desk.run(access -> access.discardAnswer(listed.number(), listed.id()));
    desk.ask("charge");
    assertThat(desk.attempted).containsExactly("charge", "charge");
  }

  @Test
  void anAnswerThatIsTooLargeIsNotPaidForAgain() {
    desk.service = attempt -> attempt.outcome().answered("x".repeat(55 * 1024 + 1));
    desk.ask("large");
    desk.advance(Duration.ofHours(1));
    desk.service = Desk.Attempt::answer;
    desk.ask("small");
    assertThat(desk.attempted).containsExactly("large", "small");
    assertThat(open()).isEqualTo(1);
    desk.restart();
    assertThat(desk.handled).containsExactly("small", "large");
  }

  @Test
  void aSettledRequestLosesItsMessageOnceNoRestoreCanListIt() {
    SnapshotId before = desk.snapshot();
    desk.run(access -> access.request("bank", "ann", "card 4242"));
    desk.restore(before);
    Makings.Request listed =
        desk.call(access -> access.forgottenRequests(0).items().getFirst().request());
    desk.run(access -> access.settle(listed.number(), listed.id(), "refunded"));
    assertThat(journal()).contains("card 4242");
    while (desk.kept().contains(before)) {
      desk.snapshot();
    }
    assertThat(journal()).doesNotContain("card 4242");
    desk.restart();
    desk.run(access -> access.request("bank", "ann", "card 4242"));
    assertThat(desk.handled).endsWith("refunded");
  }

  private String journal() {
    StringBuilder all = new StringBuilder();
    desk.store.scan(StoreKey.JOURNAL, (_, value) -> all.append(new String(value, ISO_8859_1)));
    return all.toString();
  }

  /** Old values would push the snapshot out after a while. */
  @Test
  void requestsThatComeAndGoLeaveNothingInACut() {
    desk.setTimer("keeps a cut", Long.MAX_VALUE);
    desk.snapshot();
    desk.ask("charge");
    var _ = desk.request("order", new CompletableFuture<>());
    desk.run(access -> access.reply("order", "paid"));
    assertThat(desk.store.count(StoreKey.OLD_VALUES.key())).isZero();
  }

  @Test
  void theKeysOfAStepShareOneLookUp() {
    var _ = desk.request("first", new CompletableFuture<>());
    desk.run(access -> access.reply("first", "paid"));
    int before = desk.store.lookUps;
    for (int i = 0; i < 100; i++) {
      var _ = desk.request("key" + i, new CompletableFuture<>());
    }
    desk.run(access -> access.reply("key0", "paid"));
    assertThat(desk.store.lookUps).isEqualTo(before + 1);
  }

  @Test
  void aStoreThatIsNearlyFullTakesOnlyRepeats() {
    var _ = desk.request("old", new CompletableFuture<>());
    desk.settle();
    desk.store.isNearlyFull = true;
    CompletableFuture<String> repeat = new CompletableFuture<>();
    var _ = desk.request("old", repeat);
    var refused = desk.request("new", new CompletableFuture<>());
    desk.run(access -> access.reply("old", "paid"));
    assertThat(repeat).isCompletedWithValue("paid");
    assertThat(refused.exceptionNow())
        .hasMessage("A takes no new requests, because its disk is nearly full");
  }

  @Test
  void aProcessWithoutRequestsHasNoJournal() {
    desk.setTimer("timer", Long.MAX_VALUE);
    desk.restore(desk.snapshot());
    assertThat(desk.store.count(StoreKey.JOURNAL)).isZero();
    assertThat(desk.store.count(StoreKey.NEEDS)).isZero();
  }

  @Test
  void aJournalThatCannotBeReadStopsTheProcessBeforeItsCommit() {
    var _ = desk.request("first", new CompletableFuture<>());
    desk.run(access -> access.reply("first", "paid"));
    desk.store.failsLookUps = true;
    CompletableFuture<Boolean> repeat = desk.request("first", new CompletableFuture<>());
    desk.step();
    assertThat(desk.engine.isHalted()).isTrue();
    assertThat(repeat).isNotDone();
    assertThat(desk.handled).containsExactly("first");
  }
}
