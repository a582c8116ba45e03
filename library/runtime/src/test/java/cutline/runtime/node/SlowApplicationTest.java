package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.coins;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.channel.Backoff;
import cutline.runtime.time.StepClock;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** However slow the application is, the engine must find time for its connections. */
class SlowApplicationTest {

  private static final long SLOW = StepClock.VERY_SLOW + 1;

  private final NodeUnderTest b = NodeUnderTest.named("B");

  private long received() {
    return b.purse.capture().balance() - NodeUnderTest.SHARE;
  }

  private void slowStep() {
    long before = received();
    b.engine.step(b.now, new StepClock(() -> (received() - before) * SLOW));
    b.now += SLOW;
  }

  @Test
  void aSlowMessageEndsOnlyItsOwnTurn() {
    PlayedPeer a = PlayedPeer.connected(b, "A");
    PlayedPeer.connected(b, "C");
    AtomicInteger tasks = new AtomicInteger();
    a.arrive(coins(1, 1, 1), coins(2, 2, 1), coins(3, 3, 1));
    b.engine.post(_ -> tasks.incrementAndGet());
    b.engine.post(_ -> tasks.incrementAndGet());

    slowStep();
    assertThat(received()).isEqualTo(1);
    assertThat(tasks).hasValue(2);

    slowStep();
    assertThat(received()).as("with all peers connected, there is no rest").isEqualTo(2);
  }

  @Test
  void afterAVerySlowStepADisconnectedPeerGetsTimeToConnect() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    c.arrive(coins(1, 1, 1), coins(2, 2, 1));
    slowStep();

    PlayedPeer.connected(b, "A");
    assertThat(b.access().isConnected("A")).isTrue();
    assertThat(received()).isEqualTo(1);
    assertThat(b.engine.nextStep()).isEqualTo(b.now + 2 * Backoff.SHORT_PAUSE);

    b.after(2 * Backoff.SHORT_PAUSE);
    assertThat(received()).isEqualTo(2);
  }
}
