package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.DueTime;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No start or restore forgets poison, and no record outlasts its use. */
class PoisonTest {

  enum Cause {
    MESSAGE,
    TIMER,
    ANSWER
  }

  private Desk desk = new Desk();

  /** Makes a fatal cause wait, takes a snapshot with it, and then lets it stop the node. */
  private SnapshotId poison(Cause cause, String name) {
    desk.fatal.add(name);
    int stops = desk.stops;
    SnapshotId snapshot;
    switch (cause) {
      case TIMER -> {
        desk.setTimer(name, desk.now + 1);
        snapshot = desk.snapshot();
      }
      case ANSWER -> {
        desk.service = Desk.Attempt::fail;
        desk.ask(name);
        snapshot = desk.snapshot();
        desk.service = Desk.Attempt::answer;
      }
      default -> {
        desk.run(access -> {
          access.send("A", name);
          access.initiate("with " + name, World.LONG);
        });
        snapshot = desk.kept().getLast();
      }
    }
    desk.advance(Duration.ofSeconds(1));
    assertThat(desk.stops).isEqualTo(stops + 1);
    return snapshot;
  }

  private int blocked() {
    return desk.call(access -> access.blockedMessages().size() + access.blockedTimers().size());
  }

  private void dropAll() {
    while (blocked() > 0) {
      desk.run(access -> {
        access.blockedMessages().forEach(message -> access.drop(message.id()));
        var timers = access.keyedState(DueTime.MAP, DueTime.class);
        access.blockedTimers().keySet().forEach(key -> timers.remove(key));
      });
    }
  }

  private int records() {
    return desk.store.count("note copy ")
        + desk.store.count("message note ")
        + desk.store.count("timer note ");
  }

  private void pushOutAllSnapshots() {
    for (int i = 0; i < 16; i++) {
      desk.snapshot();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aDroppedCauseIsBlockedAgainUntilNoSnapshotHasIt(Cause cause) {
    SnapshotId with = poison(cause, "bad");
    for (int round = 0; round < 2; round++) {
      // The journal remembers that an answer was dropped.
      assertThat(blocked()).isEqualTo(cause == Cause.ANSWER && round > 0 ? 0 : 1);
      dropAll();
      desk.restart();
      desk.restore(with);
    }
    assertThat(desk.stops).isOne();
    dropAll();
    assertThat(records()).isPositive();
    pushOutAllSnapshots();
    assertThat(records()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void aSuccessEndsTheRecordAndItsCopies(Cause cause) {
    SnapshotId with = poison(cause, "bad");
    desk.snapshot();
    desk.restore(with);
    desk.fatal.clear();
    desk.run(access -> {
      access.blockedMessages().forEach(message -> access.retry(message.id()));
      access.blockedTimers().keySet().forEach(access::retryTimer);
    });
    desk.restore(with);
    assertThat(desk.handled).containsExactly("bad", "bad");
  }

  @Test
  void aRestoredRequestStaysPoisonAfterItsSnapshotHasGone() {
    SnapshotId with = poison(Cause.ANSWER, "bad");
    desk.service = Desk.Attempt::fail;
    desk.restore(with);
    pushOutAllSnapshots();
    desk.restart();
    desk.restore(desk.kept().getLast());
    desk.service = Desk.Attempt::answer;
    desk.advance(Duration.ofMinutes(1));
    assertThat(blocked()).isOne();
    assertThat(desk.stops).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"TIMER", "ANSWER"})
  void whatARestoredApplicationDoesAgainIsBlocked(Cause cause) {
    SnapshotId before = desk.snapshot();
    long due = desk.now + 1;
    poison(cause, "bad");
    desk.restore(before);
    assertThat(blocked()).isZero();
    if (cause == Cause.TIMER) {
      desk.setTimer("bad", due);
    } else {
      desk.ask("bad");
    }
    assertThat(blocked()).isOne();
    assertThat(desk.stops).isOne();
  }

  @Test
  void theTimerCopiesOfVersion020StillCountAndThenEnd() throws Store.StoreException {
    desk.fatal.add("bad");
    desk.setTimer("bad", 1);
    SnapshotId with = desk.snapshot();
    desk.run(access -> access.keyedState(DueTime.MAP, DueTime.class).clear());
    store("note copy timer 1 bad", "it fails");
    desk.restart();
    desk.restore(with);
    desk.advance(Duration.ofSeconds(1));
    assertThat(blocked()).isOne();
    assertThat(desk.stops).isZero();
    dropAll();
    pushOutAllSnapshots();
    assertThat(records()).isZero();
  }

  private void store(String key, String reason) throws Store.StoreException {
    Batch batch = new Batch();
    batch.put(key, reason.getBytes(StandardCharsets.UTF_8));
    desk.store.commit(batch);
  }

  @Test
  @Tag("repeated")
  void eachCauseStopsOneProcessWhateverFollows() {
    for (long seed = 1; seed <= 20L * Integer.getInteger("cutline.repeat", 1); seed++) {
      Random random = new Random(seed);
      desk = new Desk();
      desk.snapshot();
      for (int turn = 0; turn < 60; turn++) {
        switch (random.nextInt(6)) {
          case 0 -> {
            dropAll();
            poison(Cause.values()[random.nextInt(3)], "bad" + turn);
          }
          case 1 -> desk.restore(desk.kept().get(random.nextInt(desk.kept().size())));
          case 2 -> dropAll();
          case 3 -> desk.restart();
          default -> desk.snapshot();
        }
      }
      assertThat(desk.stops).as("seed %d", seed).isEqualTo(desk.fatal.size());
      dropAll();
      pushOutAllSnapshots();
      assertThat(records()).as("seed %d", seed).isZero();
    }
  }

  private Map<String, String> blockedRequests() {
    return desk.call(NodeAccess::blockedRequests);
  }

  private CompletableFuture<Boolean> request(String key) {
    var accepted = desk.request(key, new CompletableFuture<>());
    desk.settle();
    return accepted;
  }

  @Test
  void poisonRequestsStayBlockedUntilTheyAreReleased() {
    SnapshotId before = desk.snapshot();
    desk.fatal.addAll(List.of("one", "two"));
    for (int round = 0; round < 3; round++) {
      var _ = request("one");
      var _ = request("two");
      desk.restart();
      desk.restore(before);
    }
    assertThat(desk.stops).isEqualTo(2);
    assertThat(blockedRequests()).containsOnlyKeys("one", "two");

    desk.fatal.clear();
    desk.run(access -> access.releaseRequest("one"));
    desk.restart();
    assertThat(request("one")).isCompletedWithValue(true);
    assertThat(request("two").exceptionNow()).hasMessageContaining("until an operator releases it");
    assertThat(desk.store.count("request note ")).isOne();
  }

  @Test
  void aSuspectRequestCommitsAlone() throws Store.StoreException {
    store(StoreKey.POISON_REQUEST.key("suspect"), "");
    desk.restart();
    List<List<String>> commits = new ArrayList<>();
    desk.store.onCommit(() -> commits.add(List.copyOf(desk.handled)));
    var _ = desk.request("a", new CompletableFuture<>());
    var _ = desk.request("suspect", new CompletableFuture<>());
    var _ = request("b");
    assertThat(commits).map(List::getLast).containsExactly("a", "suspect", "b");
  }

  @Test
  void refusingABlockedKeyHoldsUpNoTimer() throws Store.StoreException {
    store(StoreKey.POISON_REQUEST.key("bad"), "it fails");
    desk.restart();
    desk.setTimer("due", ++desk.now + 1);
    desk.now++;
    var refused = desk.request("bad", new CompletableFuture<>());
    desk.step();
    assertThat(refused).isCompletedExceptionally();
    assertThat(desk.handled).containsExactly("due");
  }

  @Test
  void aMessageThatFailsOnlyAfterARestoreIsBlockedInTheOtherSnapshots() {
    poison(Cause.MESSAGE, "first");
    desk.run(access -> access.send("A", "second"));
    SnapshotId older = desk.snapshot();
    desk.restore(desk.snapshot());
    desk.fatal.add("second");
    dropAll();
    desk.restore(older);
    dropAll();
    assertThat(desk.stops).isEqualTo(2);
    assertThat(desk.handled).isEmpty();
  }

  @Test
  void beyondTheLimitSuspectRequestsAreForgottenFirst() throws Store.StoreException {
    for (int i = 0; i < 10_100; i++) {
      store(StoreKey.POISON_REQUEST.key("k" + i), i < 9_000 ? "it fails" : "");
    }
    desk.restart();
    assertThat(desk.store.count("request note ")).isEqualTo(10_000);
    assertThat(blockedRequests()).hasSize(9_000);
  }

  @Test
  void aStartRewritesNeitherTheStateNorTheWaitingMessages() {
    desk.run(_ -> desk.state = "x".repeat(10_000));
    poison(Cause.MESSAGE, "bad");
    desk.run(access -> access.send("A", "y".repeat(10_000)));
    desk.store.largestCommit = 0;
    desk.restart();
    assertThat(desk.store.largestCommit).isBetween(1L, 1_000L);

    desk.run(access -> access.send("A", "last"));
    desk.restart();
    dropAll();
    assertThat(desk.handled).containsExactly("y".repeat(10_000), "last");
  }
}
