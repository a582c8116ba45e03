package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchdogTest {

  /** Runs the watchdog's checks only when the test asks for them. */
  private static final class Checks extends ScheduledThreadPoolExecutor {
    private Runnable check = () -> {};

    Checks() {
      super(1);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        Runnable task, long first, long interval, TimeUnit unit) {
      check = task;
      return schedule(() -> {}, 0, unit);
    }

    void run(int times) {
      for (int i = 0; i < times; i++) {
        check.run();
      }
    }
  }

  /** A store that another process has taken over. */
  private static final class LostStore implements Store {
    int heartbeats;
    boolean isBroken;

    @Override
    public void heartbeat() {
      if (isBroken) {
        throw new AssertionError("a bug");
      }
      heartbeats++;
    }

    @Override
    public void checkOwner() throws StoreException {
      throw new StoreException("it has been replaced");
    }

    @Override
    public void commit(Batch batch) {}

    @Override
    public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor) {}

    @Override
    public void close() {}
  }

  private final Checks checks = new Checks();
  private final LostStore store = new LostStore();
  private final List<String> stopReasons = new ArrayList<>();

  @AutoClose
  private final Watchdog watchdog =
      new Watchdog("B", store, Duration.ofSeconds(2), System.getLogger("watchdog"), checks);

  @BeforeEach
  void beginWorkThatNeverEnds() {
    watchdog.attach(NodeUnderTest.named("B").engine, stopReasons::add);
    watchdog.progress().beginOwnWork();
    checks.run(1);
  }

  @Test
  void theHeartbeatStopsAtTheHangTimeout() {
    checks.run(3);
    assertThat(watchdog.isHung()).isFalse();
    assertThat(store.heartbeats).isEqualTo(4);
    checks.run(1);
    assertThat(watchdog.isHung()).isTrue();
    assertThat(store.heartbeats).isEqualTo(4);
  }

  @Test
  void workThatAdvancesIsNoHang() {
    for (int check = 0; check < 10; check++) {
      watchdog.progress().advance();
      checks.run(1);
    }
    assertThat(watchdog.isHung()).isFalse();
    checks.run(4);
    assertThat(watchdog.isHung()).isTrue();

    watchdog.progress().advance();
    checks.run(1);
    assertThat(watchdog.isHung()).isFalse();
  }

  @Test
  void aFailedCheckIsLoggedOnceAndTheHeartbeatContinues() {
    List<Throwable> logged = new ArrayList<>();
    Logger log = Logger.getLogger("watchdog");
    log.setFilter(line -> !logged.add(line.getThrown()));
    store.isBroken = true;
    checks.run(2);
    log.setFilter(null);
    store.isBroken = false;
    checks.run(1);
    assertThat(logged).extracting(Throwable::getMessage).containsExactly("a bug");
    assertThat(store.heartbeats).isEqualTo(2);
  }

  @Test
  void aHungProcessFindsOutAfterThirtyChecksThatItHasBeenReplaced() {
    checks.run(4);
    assertThat(watchdog.hasStoppedHeartbeat()).isTrue();
    checks.run(29);
    assertThat(stopReasons).isEmpty();
    checks.run(1);
    assertThat(stopReasons).containsExactly("B stops: it has been replaced");
  }
}
