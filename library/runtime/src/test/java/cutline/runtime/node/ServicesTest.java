package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.runtime.process.Step;
import cutline.runtime.time.StepClock;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does about its services while it is busy, or they are down. */
class ServicesTest {

  private final Desk desk = new Desk();

  private void askFor(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      desk.ask(prefix + i);
    }
  }

  @Test
  void anAnswerDoesNotWaitBehindQueuedCalls() {
    List<Desk.Attempt> running = new ArrayList<>();
    desk.service = running::add;
    desk.ask("charge");
    AtomicLong reads = new AtomicLong();
    desk.clock = new StepClock(() -> reads.get() * Step.MIN_TURN);
    for (int i = 0; i < 3_000; i++) {
      desk.engine.post(_ -> reads.incrementAndGet());
    }
    running.getFirst().answer();
    desk.now += 2 * Desk.TIMEOUT.toNanos();
    desk.step();
    assertThat(reads).hasValue(2);
    assertThat(desk.handled).containsExactly("charge");
    desk.advance(Duration.ofMinutes(1));
    assertThat(reads).hasValue(3_000);
    assertThat(desk.attempted).containsExactly("charge");
  }

  @Test
  void slowCommitsMakeTurnsLonger() {
    AtomicLong time = new AtomicLong();
    desk.clock = new StepClock(time::get);
    desk.store.onCommit(() -> time.addAndGet(3 * Step.MIN_TURN));
    desk.run(_ -> desk.state = "changed");
    long start = time.get();
    for (int i = 0; i < 100; i++) {
      desk.engine.post(_ -> time.addAndGet(Step.MIN_TURN));
    }
    desk.step();
    assertThat(time).hasValue(start + 7 * Step.MIN_TURN);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 500})
  void aServiceThatIsDownGetsFewRetriesAndItsBacklogClearsAtOnce(int requests) {
    desk.service = Desk.Attempt::fail;
    askFor("page", requests);
    assertThat(desk.attempted).as("first attempts").hasSize(requests);
    desk.advance(Duration.ofSeconds(20));
    assertThat(desk.attempted).hasSizeBetween(requests + 20, requests + 40);
    desk.advance(Duration.ofMinutes(10));
    desk.ask("new");
    assertThat(desk.attempted).endsWith("new");

    desk.service = Desk.Attempt::answer;
    desk.advance(Duration.ofSeconds(2));
    assertThat(desk.handled).hasSize(requests + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 600})
  void requestsThatAlwaysFailHoldUpNoRetryOfAnother(int seconds) {
    desk.service = Desk.Attempt::fail;
    askFor("bad", 100);
    desk.advance(Duration.ofSeconds(seconds));
    desk.ask("good");
    desk.service =
        attempt -> {
          if (attempt.request().equals("good")) {
            attempt.answer();
          } else {
            attempt.fail();
          }
        };
    desk.advance(Duration.ofMillis(2_250));
    assertThat(desk.handled).containsExactly("good");
  }

  @Test
  void newFailuresDoNotStarveAnOldRequest() {
    desk.service = Desk.Attempt::fail;
    desk.ask("old");
    for (int second = 0; second < 200; second++) {
      if (second == 30) {
        desk.attempted.clear();
      }
      askFor("new" + second + "-", 2);
      desk.advance(Duration.ofSeconds(1));
    }
    assertThat(desk.attempted).contains("old");
  }

  @Test
  void retriesThatTimeOutLeaveRoomForFirstAttempts() {
    desk.service = _ -> {};
    askFor("hanging", 20);
    desk.advance(Duration.ofMinutes(2));
    for (int i = 0; i < 20; i++) {
      desk.service =
          attempt -> {
            if (attempt.request().startsWith("good")) {
              attempt.answer();
            }
          };
      if (i % 5 == 0) { // A retry that succeeds must not change that.
        var answering = desk.service;
        desk.service = Desk.Attempt::fail;
        desk.ask("good-retry" + i);
        desk.service = answering;
        desk.advance(Duration.ofSeconds(15));
        assertThat(desk.handled).endsWith("good-retry" + i);
      }
      desk.ask("good" + i);
      assertThat(desk.handled).endsWith("good" + i);
      desk.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void aClosingNodeFinishesItsAttemptsAndStartsNoOthers() {
    List<Desk.Attempt> running = new ArrayList<>();
    desk.service = running::add;
    askFor("mail", Desk.LIMIT + 1);
    desk.engine.admission().stop("closed");
    assertThat(desk.engine.epoch().transactions().hasRunningAttempts()).isTrue();
    running.forEach(Desk.Attempt::answer);
    desk.settle();
    assertThat(desk.engine.epoch().transactions().hasRunningAttempts()).isFalse();
    assertThat(desk.handled).hasSize(Desk.LIMIT).isEqualTo(desk.attempted);
  }

  @Test
  void aCallerThatHasGivenUpLeavesTheHeap() {
    WeakReference<?> gone = giveUp();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          System.gc();
          return gone.refersTo(null);
        });
    assertThat(desk.handled).containsExactly("unanswered");
  }

  private WeakReference<?> giveUp() {
    CompletableFuture<String> caller = new CompletableFuture<>();
    var _ = desk.request("unanswered", caller);
    desk.settle();
    caller.cancel(false);
    return new WeakReference<>(caller);
  }
}
