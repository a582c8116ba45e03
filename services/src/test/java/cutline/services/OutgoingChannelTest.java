package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OutgoingChannelTest {

  private final OutgoingChannel channel = new OutgoingChannel(Sent.Position.NONE, 0);

  private static long second(long number) {
    return Duration.ofSeconds(number).toNanos();
  }

  private void send(int messages, long bytes) {
    for (int i = 0; i < messages; i++) {
      channel.markSent(channel.append(i), bytes, 0);
    }
  }

  /** Returns the number up to which messages were resent; 0 if none was. */
  private long resendAt(long second) {
    channel.probeIfLate(second(second));
    if (!channel.needsResending()) {
      return 0;
    }
    long last = Math.min(channel.beginResending(second(second)), channel.position().number());
    for (long number = channel.deleted() + 1; number <= last; number++) {
      assertThat(channel.maySend(number)).isTrue();
      channel.markSent(number, 0, second(second));
    }
    return last;
  }

  @Test
  void onlyTheOldestMessageIsResentWithGrowingDelays() {
    send(3, 0);
    assertThat(LongStream.range(0, 60).filter(second -> resendAt(second) == 1))
        .containsExactly(5L, 15L, 35L, 55L);
  }

  @Test
  void theOtherMessagesFollowIfOnlyTheResentOneIsConfirmed() {
    send(3, 0);
    assertThat(resendAt(5)).isEqualTo(1);
    channel.markConfirmed(1, second(6));
    assertThat(resendAt(6)).isEqualTo(3);
  }

  @Test
  void aSlowReceiverDoesNotGetTheOtherMessagesAgain() {
    send(3, 0);
    assertThat(resendAt(5)).isEqualTo(1);
    channel.markConfirmed(2, second(6));
    assertThat(resendAt(6)).isZero();
  }

  @Test
  void aLateConfirmationHoldsUpNewMessagesOnlyIfKafkaHasRefusedOne() {
    send(3, 0);
    assertThat(resendAt(5)).isEqualTo(1);
    assertThat(channel.maySend(4)).isTrue();
    channel.markFailed();
    assertThat(channel.maySend(4)).isFalse();
  }

  @Test
  void aLargeMessageIsResentLater() {
    send(1, 900_000);
    assertThat(resendAt(49)).isZero();
    assertThat(resendAt(50)).isEqualTo(1);
  }
}
