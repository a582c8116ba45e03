package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import cutline.bank.MemoryBank;
import cutline.bank.RecordingListener;
import cutline.bank.config.BankDefinition;
import cutline.bank.wire.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stops a controller at every point while it is initializing the branches: after one frame, after
 * two, and so on. The next controller must be able to finish the work.
 */
@Tag("long")
class InterruptedInitTest {

  private static final long TOTAL = 3_002;

  /**
   * Initializing takes 20 frames: 3 Inquiry, 4 InitBranch and 3 Start requests, and a reply to
   * each.
   */
  private static final int INIT_FRAMES = 20;

  /** Two snapshots take 6 frames: InitSnapshot, SnapshotStarted and SnapshotDecided for each. */
  private static final int SNAPSHOTS = 6;

  private final MemoryBank branches = new MemoryBank("A", "B", "C");
  private final BankDefinition bank = branches.of(TOTAL);

  private RecordingListener runUntil(int frames) throws InterruptedException {
    CountDownLatch dead = new CountDownLatch(1);
    MortalTransport transport =
        new MortalTransport(branches.transport("first"), frames, dead::countDown);
    RecordingListener taken = new RecordingListener();
    ControllerSettings options = branches.options(2, MemoryBank.TIMEOUT);
    try (Controller controller = branches.controller(bank, options, transport, taken)) {
      FutureTask<Throwable> outcome =
          new FutureTask<>(
              () -> catchThrowable(() -> controller.takeSnapshots(controller.initBranches())));
      Thread thread = Thread.ofPlatform().start(outcome);
      assertThat(dead.await(MemoryBank.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      thread.interrupt();
      thread.join();
      // After the last frame, the controller may finish before it is interrupted.
      if (outcome.resultNow() != null) {
        assertThat(outcome.resultNow()).isInstanceOf(InterruptedException.class);
      }
    }
    return taken;
  }

  static IntStream steps() {
    return IntStream.rangeClosed(0, INIT_FRAMES + SNAPSHOTS);
  }

  @ParameterizedTest(name = "after {0} frames")
  @MethodSource("steps")
  void theNextControllerFinishesTheInitialization(int frames) throws Exception {
    try (branches) {
      runUntil(frames);
      branches.take(bank, 3).assertExact(3);
      assertThat(branches.halted).isEmpty();
    }
  }

  @ParameterizedTest(name = "after {0} frames")
  @MethodSource("steps")
  void anInterruptedInitializationBindsTheBranches(int frames) throws Exception {
    try (branches) {
      runUntil(frames);
      List<Status> initialized = new ArrayList<>();
      for (String name : bank.names()) {
        Status status = branches.status(name);
        if (status.getPhase() != Status.Phase.FRESH) {
          initialized.add(status);
        }
      }
      BankDefinition other = branches.of(9_000);
      if (initialized.isEmpty()) {
        branches.take(other, 2).assertExact(2);
      } else {
        assertThatThrownBy(() -> branches.take(other, 2))
            .isInstanceOf(ControllerException.class)
            .hasMessageContaining("this bank holds $3,002, not $9,000");
        branches.take(bank, 3).assertExact(3);
      }
    }
  }

  @Test
  void theStepsCoverTheInitializationAndTheFirstSnapshot() throws InterruptedException {
    try (branches) {
      assertThat(runUntil(INIT_FRAMES - 1).begun).isZero();
      assertThat(runUntil(INIT_FRAMES + SNAPSHOTS).begun).isEqualTo(1);
    }
  }

  @Test
  void manyControllersMayDieInTurn() throws Exception {
    try (branches) {
      for (int frames : new int[] {3, 7, 8, 9, 11, 13, 14, 16, 18, 22}) {
        runUntil(frames);
      }
      branches.take(bank, 5).assertExact(5);
    }
  }
}
