package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.MemoryBank;
import cutline.bank.controller.ControllerSettings.Waits;
import cutline.bank.domain.BankSnapshot;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The branches take long to connect to each other. */
class SlowConnectionsTest {

  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final MemoryBank branches = new MemoryBank("A", "B", "C", "D");
  private final AtomicLong skipped = new AtomicLong();
  private final List<Integer> reports = new ArrayList<>();
  private final List<BankSnapshot> taken = new ArrayList<>();
  private Runnable onReport = () -> {};

  @AfterEach
  void close() {
    branches.close();
  }

  /** Opens the firewalls when the snapshot starts. Returns how many were still closed. */
  private int takeSnapshot(Waits waits) throws Exception {
    branches.firewalled.addAll(List.of("B", "C", "D"));
    int[] closed = {0};
    ControllerListener listener =
        new ControllerListener() {
          @Override
          public void connecting(int connections, int pairs) {
            assertThat(pairs).isEqualTo(6);
            if (reports.isEmpty() || reports.getLast() < connections) {
              reports.add(connections);
            }
            onReport.run();
          }

          @Override
          public SnapshotProgress taking() {
            closed[0] = branches.firewalled.size();
            branches.firewalled.clear();
            return (_, _, _, _) -> {};
          }

          @Override
          public void snapshot(BankSnapshot snapshot) {
            taken.add(snapshot);
          }
        };
    Ticker real = Ticker.system();
    try (Controller controller =
        new Controller(
            branches.of(4_000),
            new ControllerSettings(1, Duration.ZERO, TIMEOUT, 1, waits),
            branches.transport("controller"),
            () -> skipped.get() + real.nanos(),
            InstantSource.system(),
            1,
            listener)) {
      controller.takeSnapshots(controller.initBranches());
    }
    assertThat(taken).singleElement().matches(each -> each.snapshot().isComplete());
    return closed[0];
  }

  @Test
  void theFirstSnapshotWaitsAsLongAsThereIsProgress() throws Exception {
    // B, C and D can be dialed by one, two and three branches. Each takes most of the timeout.
    List<Integer> stages = List.of(0, 1, 3);
    onReport =
        () -> {
          int stage = stages.indexOf(reports.getLast());
          if (stage >= 0 && branches.firewalled.remove(List.of("B", "C", "D").get(stage))) {
            skipped.addAndGet(TIMEOUT.toNanos() * 3 / 4);
          }
        };
    assertThat(takeSnapshot(Waits.FOR_PROGRESS)).isZero();
    assertThat(reports).containsSubsequence(stages);
  }

  @Test
  void itStopsWaitingIfThereIsNone() throws Exception {
    onReport = () -> skipped.addAndGet(TIMEOUT.toNanos() / 2);
    assertThat(takeSnapshot(Waits.FOR_PROGRESS)).isEqualTo(3);
    assertThat(reports).containsExactly(0);
  }

  @Test
  void anExplicitTimeoutIsNotExtended() throws Exception {
    assertThat(takeSnapshot(Waits.NO_LONGER)).isEqualTo(3);
    assertThat(reports).isEmpty();
  }
}
