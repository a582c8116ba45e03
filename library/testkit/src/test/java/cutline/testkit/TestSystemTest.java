package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.Context;
import cutline.api.GlobalSnapshot;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.api.RefusedException.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests steering by hand. */
class TestSystemTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private BiConsumer<String, Context<String>> reaction = (_, _) -> {};
  private final TestSystem<String, String> system = new TestSystem<>(Actor.CODEC);
  private final TestNode<String, String, Actor> a = add("A");
  private final TestNode<String, String, Actor> b = add("B");

  private TestNode<String, String, Actor> add(String name) {
    return system.add(name, () -> new Actor((key, context) -> reaction.accept(key, context)));
  }

  private void send(String message) {
    a.run((_, context) -> context.send("B", message));
  }

  private void setTimer(String key, Duration delay) {
    a.run((_, context) -> context.setTimer(key, context.now().plus(delay)));
  }

  @Test
  void messagesStayInFlightUntilTheyAreDeliveredInNoTime() {
    Instant start = system.now();
    send("x");
    send("y");
    assertThat(b.state()).isEmpty();
    system.deliver();
    assertThat(b.state()).isEqualTo("xy");
    assertThat(system.now()).isEqualTo(start);
  }

  @Test
  void aTimerFiresExactlyWhenItIsDueEvenAfterAYearsOutage() {
    Duration year = Duration.ofDays(365);
    b.crash();
    setTimer("t", year);
    system.advance(year.minusNanos(1));
    assertThat(a.state()).isEmpty();
    system.advance(Duration.ofNanos(1));
    assertThat(a.state()).isEqualTo("t");
  }

  @Test
  void messagesWaitForACutAndACrash() {
    send("x");
    system.cut("A", "B");
    system.advance(HOUR);
    assertThat(b.state()).isEmpty();
    assertThat(a.<Boolean>call((_, context) -> context.isConnected("B"))).isFalse();
    assertThatThrownBy(a::snapshot).isInstanceOf(RefusedException.class);
    b.crash();
    system.heal("B", "A");
    system.deliver();
    assertThatThrownBy(b::state).isInstanceOf(RefusedException.class).hasMessage("B is down");
    b.restart();
    Instant restart = system.now();
    system.deliver();
    assertThat(b.state()).isEqualTo("x");
    assertThat(system.now()).isBefore(restart.plus(SECOND));
  }

  @Test
  void aRestartLosesWhatIsNotCaptured() {
    send("x");
    system.deliver();
    b.restart();
    assertThat(b.state()).isEqualTo("x");
    assertThat(b.<Integer>call((actor, _) -> actor.calls)).isZero();
  }

  @Test
  void aCrashAfterACommitKeepsTheChangesButLosesTheActions() {
    List<String> done = new ArrayList<>();
    a.crashAfterNextCommit();
    assertThatThrownBy(() ->
            a.run((_, context) -> {
              context.send("B", "x");
              context.afterCommit(() -> done.add("action"));
            }))
        .isInstanceOf(OutcomeUnknownException.class);
    system.deliver();
    assertThat(b.state()).isEmpty();
    a.restart();
    system.deliver();
    assertThat(b.state()).isEqualTo("x");
    assertThat(done).isEmpty();
  }

  @Test
  void aCrashAlsoLosesTheActionsOfACallThatChangesNothing() {
    a.crashAfterNextCommit();
    assertThatThrownBy(() -> a.run((_, context) -> context.afterCommit(() -> fail("", context))))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void aCrashLosesTheAnswersThatTheNodeWasWaitingFor() {
    a.runLater(HOUR, (actor, context) -> actor.onTimer("lost", context));
    a.restart();
    a.runLater(HOUR, (actor, context) -> actor.onTimer("kept", context));
    system.advance(HOUR);
    assertThat(a.state()).isEqualTo("kept");
    assertThat(system.steps()).anyMatch(step -> step.contains("A crashes, and loses the answers"));
  }

  @Test
  void anOverdueTimerCanFireBeforeAnAnswerThatWasSentInTime() {
    setTimer("timeout ", HOUR);
    a.crash();
    b.run((_, context) -> context.send("A", "answer"));
    system.advance(HOUR);
    a.restart();
    system.deliver();
    assertThat(a.state()).isEqualTo("timeout answer");
  }

  @Test
  void aRestoreBringsBackStateTimersAndMessagesInFlight() {
    setTimer("t", HOUR);
    send("x");
    GlobalSnapshot<String, String> snapshot = b.snapshot();
    assertThat(snapshot.inFlight()).containsExactly(new GlobalSnapshot.InFlight<>("A", "B", "x"));
    assertThat(snapshot.timers("A")).isEqualTo(Map.of("t", system.now().plus(HOUR)));
    send("y");
    a.run((_, context) -> context.cancelTimer("t"));
    b.restart();
    a.restore(snapshot.id());
    system.advance(HOUR);
    assertThat(a.state() + b.state()).isEqualTo("tx");
    assertThatThrownBy(() -> a.restore("unknown")).isInstanceOf(RefusedException.class);
  }

  @Test
  void aSystemStartsFromASavedSnapshotWhoseTimersHaveMovedWithTheirKeys(@TempDir Path directory)
      throws Exception {
    system.startAt(Instant.parse("2030-05-06T07:08:09Z"));
    setTimer("t", HOUR);
    a.run((_, context) -> context.keyedState("carts", Integer.class).put("t", 3));
    send("x");
    GlobalSnapshot<String, String> old = b.snapshot();
    Path file = directory.resolve("saved");
    old.withKeyedState("C", "carts", Integer.class, old.keyedState("A", "carts", Integer.class))
        .withTimers("C", old.timers("A"))
        .withTimers("A", Map.of())
        .save(file);

    TestSystem<String, String> next = new TestSystem<>(Actor.CODEC);
    var nodes = List.of("A", "B", "C").stream().map(name -> next.add(name, Actor::new)).toList();
    next.startFrom(file, system.now());
    nodes.getLast().restart();
    next.advance(HOUR.minus(SECOND));
    assertThat(nodes).extracting(TestNode::state).containsExactly("", "x", "");
    next.advance(SECOND);
    assertThat(nodes).extracting(TestNode::state).containsExactly("", "x", "t");
    assertThat(nodes.getLast().keyedState("carts", Integer.class)).isEqualTo(Map.of("t", 3));
  }

  @Test
  void anErrorInAHandlerFailsTheTestWithItsStory() {
    reaction =
        (_, _) -> {
          throw new StackOverflowError("planned");
        };
    send("x");
    assertThat(Stories.of(() -> system.advance(SECOND)))
        .contains("B stops because of java.lang.StackOverflowError", "The steps:", "x");
  }

  @Test
  void anExceptionInACallIsTheCallersAndUndoesTheCall() {
    RuntimeException planned = new IllegalStateException("planned");
    assertThatThrownBy(() ->
            a.run((_, context) -> {
              context.send("B", "x");
              throw planned;
            }))
        .isSameAs(planned);
    system.deliver();
    assertThat(b.state()).isEmpty();
  }

  @Test
  void aContextThatIsUsedAfterItsCallFailsTheTest() {
    assertThatThrownBy(
            () -> a.run((_, context) -> context.afterCommit(() -> context.send("B", ""))))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("in the test kit, runLater");
  }

  @Test
  void aContextSendsNothingWhileItsCallIsBeingUndone() {
    assertThatThrownBy(() ->
            a.run((actor, context) -> {
              actor.onRestore = () -> context.send("B", "x");
              fail("", context);
            }))
        .hasMessageContaining("only during the call");
  }

  @Test
  void aStateThatChangesOutsideACallFailsTheTest() {
    assertThatThrownBy(
            () -> a.run((actor, context) -> context.afterCommit(() -> actor.onTimer("x", context))))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the state of A has changed outside a call, to x");
  }

  @Test
  void aRangeOfKeyedStateIncludesTheCallsOwnChanges() {
    a.run((_, context) -> context.keyedState("map", Long.class).putAll(Map.of("a", 1L, "b", 2L)));
    a.run((_, context) -> {
      var range = context.keyedState("map", Long.class).tailMap("b");
      context.keyedState("map", Long.class).put("c", 3L);
      assertThat(range.keySet()).containsExactly("b", "c");
    });
  }

  @Test
  void duringARestoreEvenAReadIsRefused() {
    String id = a.snapshot().id();
    List<String> reads = new ArrayList<>();
    var _ = a.driver().restore(id);
    assertThatThrownBy(() -> a.call((actor, _) -> reads.add(actor.capture())))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo(Reason.BUSY));
    assertThat(reads).isEmpty();
  }

  private static void fail(String key, Context<String> context) {
    throw new IllegalStateException("planned");
  }

  @Test
  void anExceptionInADeliveryFailsTheTestForGood() {
    reaction = TestSystemTest::fail;
    send("x");
    assertThatThrownBy(system::deliver)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("0:00:00.000  A is called, sends x to B\n")
        .hasMessageContaining("B receives x from A, and throws java.lang.IllegalStateException")
        .hasRootCauseMessage("planned");
    assertThatThrownBy(a::state).isInstanceOf(AssertionError.class);
  }

  @Test
  void anExceptionInATimerFailsTheTest() {
    reaction = TestSystemTest::fail;
    setTimer("t", SECOND);
    assertThatThrownBy(() -> system.advance(SECOND)).isInstanceOf(AssertionError.class);
  }

  @Test
  void toleratedExceptionsAreRetriedAsInProduction() {
    system.tolerateExceptions();
    reaction = TestSystemTest::fail;
    setTimer("t", SECOND);
    send("x");
    system.advance(SECOND);
    reaction = (_, _) -> {};
    system.advance(SECOND);
    assertThat(a.state() + b.state()).isEqualTo("t");
    b.restart();
    system.deliver();
    assertThat(b.state()).isEqualTo("x");
  }

  @Test
  void endlessMessagesFailTheTest() {
    system.maxCalls(100);
    reaction = (to, context) -> context.send(to, to.equals("A") ? "B" : "A");
    send("A");
    assertThatThrownBy(system::deliver).hasMessageContaining("more than 100 deliveries");
  }

  @Test
  void endlessAnswersFailTheTest() {
    system.maxCalls(100);
    reaction =
        (key, _) -> a.runLater(Duration.ZERO, (actor, context) -> actor.onTimer(key, context));
    setTimer("t", SECOND);
    assertThatThrownBy(() -> system.advance(HOUR)).hasMessageContaining("raise maxCalls");
  }

  @Test
  void aTimerMayRepeatForeverButOnlyIfTimePasses() {
    system.maxCalls(100);
    reaction = (key, context) -> context.setTimer(key, context.now().plus(SECOND));
    setTimer("t", SECOND);
    system.advance(HOUR);
    assertThat(a.<Integer>call((actor, _) -> actor.calls)).isEqualTo(3_600);
    assertThat(system.steps())
        .hasSize(Steps.MAX_KEPT + 1)
        .startsWith("0:00:00.000  A is called, sets the timer 't' to 0:00:01.000", "... 1602 more");

    reaction = (key, context) -> context.setTimer(key, context.now());
    assertThatThrownBy(() -> system.advance(HOUR)).hasMessageContaining("raise maxCalls");
  }

  @Test
  void mistakesInATestAreExplained() {
    assertThatThrownBy(() -> add("A")).hasMessageContaining("already a node named A");
    Actor only = new Actor();
    var c = system.add("C", () -> only);
    assertThatThrownBy(c::restart).hasMessageContaining("new application at each start");
    assertThatThrownBy(() -> add("D")).hasMessageContaining("already started");
    assertThatThrownBy(() -> system.cut("A", "E")).hasMessageContaining("[A, B, C]");
    assertThatThrownBy(() -> system.advance(HOUR.negated())).hasMessageContaining("forward");
    assertThatThrownBy(() -> a.run((_, context) -> context.afterCommit(() -> send("x"))))
        .hasMessageContaining("answer with runLater");
  }
}
