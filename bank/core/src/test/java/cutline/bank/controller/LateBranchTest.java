package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.MemoryBank;
import cutline.bank.config.BankDefinition;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The controller starts before its branch. */
class LateBranchTest {

  private final MemoryBank branches = new MemoryBank("A");
  private final BankDefinition bank = branches.of(1_000);
  private final AtomicLong skipped = new AtomicLong();
  private final List<ControllerException> overdue = new ArrayList<>();
  private int dials;

  @AfterEach
  void close() {
    branches.close();
  }

  /** Each dial takes 20 minutes. The first four find nothing, and later ones use {@code then}. */
  private void initBranches(Transport then) throws Exception {
    Transport late =
        (peer, dialer) -> {
          skipped.addAndGet(Duration.ofMinutes(20).toNanos());
          if (++dials <= 4) {
            dialer.failed(DialFailure.absent("nothing is listening"));
          } else {
            then.dial(peer, dialer);
          }
        };
    ControllerListener listener =
        new ControllerListener() {
          @Override
          public void overdue(ControllerException reason) {
            overdue.add(reason);
          }
        };
    Ticker real = Ticker.system();
    Ticker ticker = () -> skipped.get() + real.nanos();
    var settings =
        new ControllerSettings(
            0, Duration.ZERO, Duration.ofMinutes(50), 1, ControllerSettings.Waits.FOR_START);
    try (Controller controller =
        new Controller(bank, settings, late, ticker, InstantSource.system(), 1, listener)) {
      controller.initBranches();
    }
  }

  @Test
  void aBranchMayStartAfterTheTimeout() throws Exception {
    initBranches(branches.transport("controller"));
    assertThat(overdue).singleElement().extracting(ControllerException::detail).isEqualTo("A");
  }

  @Test
  void aFailureThatWaitingCannotFixEndsTheWait() {
    assertThatThrownBy(
            () -> initBranches((_, dialer) -> dialer.failed(DialFailure.of("wrong certificate"))))
        .hasMessage("no answer within 50m from A (memory:1): wrong certificate");
  }
}
