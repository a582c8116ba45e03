package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.SnapshotId;
import cutline.runtime.DueTime;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.Sender;
import cutline.runtime.listener.NodeListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimerTest {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final FragileStore store = new FragileStore();
  private final List<Exception> failures = new ArrayList<>();
  private final Diary diary = new Diary();
  private Engine<String, String> engine = start();
  private long now;
  private long earliest;

  /** Appends the key of each timer to its state. */
  private static final class Diary extends KeyedStateTest.Texts {
    long time;
    BiConsumer<String, Sender<String>> afterwards = (_, _) -> {};

    @Override
    public long timerClock(long now) {
      return time;
    }

    @Override
    public void onTimer(String key, Sender<String> sender) {
      state += key;
      afterwards.accept(key, sender);
    }
  }

  TimerTest() throws Exception {}

  private Engine<String, String> start() throws Exception {
    diary.state = "";
    NodeConfig config = NodeConfig.of("diary", "A", World.complete("A"), () -> 1);
    NodeListener<String, String> listener =
        new NodeListener<>() {
          @Override
          public void failed(String sentence, Exception failure) {
            failures.add(failure);
          }

          @Override
          public void measuredTimers(long due) {
            earliest = due;
          }
        };
    Engine<String, String> started =
        new Engine<>(config.with(Probes.SKIPPED), diary, diary, store, (_, _) -> {}, listener, 0);
    return started;
  }

  private static Map<String, DueTime> timers(Sender<String> sender) {
    return sender.keyedState(DueTime.MAP, DueTime.class);
  }

  private void set(String key, long due) {
    engine.post(access -> timers(access).put(key, new DueTime(due)));
  }

  /** Runs one step, and returns all timers that have taken effect so far. */
  private String at(long time) {
    diary.time = time;
    engine.step(now);
    return diary.state;
  }

  /** Like {@link #at}, after both of the engine's clocks have advanced. */
  private String after(long nanos) {
    now += nanos;
    return at(diary.time + nanos);
  }

  @Test
  void timersFireInOrderUnlessTheyAreReplacedOrCanceled() {
    List.of("a", "b", "c", "d").forEach(key -> set(key, 10));
    set("a", 11);
    diary.afterwards = (_, sender) -> timers(sender).remove("c");
    assertThat(at(9)).isEmpty();
    assertThat(at(11)).isEqualTo("bda");
    assertThat(engine.nextStep()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void theNextStepFollowsTheTimersClockInBothDirections() {
    set("a", 9 * SECOND);
    at(9 * SECOND - 5);
    assertThat(engine.nextStep()).isEqualTo(5);
    assertThat(at(0)).isEmpty();
    assertThat(engine.nextStep()).isEqualTo(9 * SECOND);
    assertThat(at(9 * SECOND)).isEqualTo("a");
  }

  @Test
  void aTimerThatFailsIsUndoneAloneAndRetriedAfterASecond() {
    List.of("a", "b", "c", "d").forEach(key -> set(key, 0));
    diary.afterwards =
        (key, sender) -> {
          if ("bc".contains(key)) {
            timers(sender).clear();
            throw new IllegalStateException("planned");
          }
        };
    assertThat(at(0)).as("timers that aren't committed yet").isEmpty();
    assertThat(at(0)).isEqualTo("ad");
    assertThat(store.commits()).isEqualTo(2);
    assertThat(failures.getFirst()).hasMessageContaining("'b'").hasRootCauseMessage("planned");

    diary.afterwards = (_, _) -> {};
    set("c", 2 * SECOND);
    assertThat(after(SECOND - 1)).isEqualTo("ad");
    assertThat(earliest).isZero();
    assertThat(after(1)).isEqualTo("adb");
    assertThat(earliest).isEqualTo(2 * SECOND);
    assertThat(after(SECOND)).isEqualTo("adbc");
    assertThat(earliest).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void failingTimersNeitherDelayOthersNorKeepTheNodeBusy() {
    List<String> keys = IntStream.range(1_000, 4_000).mapToObj(String::valueOf).toList();
    engine.post(access -> keys.forEach(key -> timers(access).put(key, new DueTime(0))));
    set("beat", SECOND + 1);
    diary.afterwards = (key, _) -> failUnless(key, "beat");
    at(-1);
    IntStream.range(0, 3).forEach(_ -> at(0));
    assertThat(failures).hasSize(3_000);

    assertThat(after(SECOND + 1)).isEqualTo("beat");
    assertThat(failures).hasSize(4_000);
    assertThat(engine.nextStep()).isEqualTo(now + SECOND);

    diary.afterwards = (_, _) -> {};
    after(SECOND);
    after(0);
    assertThat(after(0)).as("retries that succeed don't pause").hasSize(4 + 4 * 3_000);
  }

  private static void failUnless(String key, String expected) {
    if (!key.equals(expected)) {
      throw new IllegalStateException("planned");
    }
  }

  @Test
  void aRestoreForgetsThatATimerHasFailed() {
    set("a", 1);
    set("b", 2);
    engine.post(access -> access.initiate("snapshot", World.LONG));
    diary.afterwards = (key, _) -> failUnless(key, "b");
    at(0);
    assertThat(at(2)).isEqualTo("b");

    diary.afterwards = (_, _) -> {};
    engine.post(access -> access.restore("restore", new SnapshotId("A", 1, 1), World.LONG));
    assertThat(at(2)).isEqualTo("ab");
  }

  @Test
  void aTimerFiresEvenIfEveryStepSetsItAgain() {
    for (int step = 1; step <= 3; step++) {
      set("a", step);
      at(9);
    }
    assertThat(diary.state).isEqualTo("aa");
  }

  @Test
  void aTimerAtTheEndOfTimeIsNeverDue() {
    set("a", Long.MAX_VALUE);
    now = 5;
    assertThat(at(0)).isEmpty();
    assertThat(engine.nextStep()).isEqualTo(Long.MAX_VALUE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manyTimersTakeSeveralCommitsAndTakeEffectOnceDespiteACrash(boolean isCommitted)
      throws Exception {
    List<String> keys = IntStream.range(1_000, 3_100).mapToObj(String::valueOf).toList();
    engine.post(access -> keys.forEach(key -> timers(access).put(key, new DueTime(0))));
    at(-1);
    assertThat(at(0)).endsWith("1999");
    assertThat(engine.nextStep()).isZero();
    if (isCommitted) {
      store.crashAfter(3);
    } else {
      store.crashBefore(3);
    }
    assertThatThrownBy(() -> at(0)).isInstanceOf(FragileStore.Crash.class);

    engine = start();
    at(0);
    assertThat(at(0)).isEqualTo(String.join("", keys));
  }

  @Test
  void aRestoreBringsBackExactlyTheTimersOfItsSnapshot() {
    set("a", 1);
    engine.post(access -> access.initiate("snapshot", World.LONG));
    set("b", 2);
    at(0);
    assertThat(at(1)).isEqualTo("a");

    List<String> calls = new ArrayList<>();
    diary.afterwards = (key, _) -> calls.add(key);
    engine.post(access -> access.restore("restore", new SnapshotId("A", 1, 1), World.LONG));
    assertThat(at(2)).isEqualTo("a");
    assertThat(calls).containsExactly("a");
  }
}
