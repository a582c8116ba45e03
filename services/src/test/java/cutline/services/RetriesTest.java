package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetriesTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private final SQLException conflict = new SQLException("conflict", "40001");

  private final Retries refusals = new Retries();
  private Duration now = Duration.ZERO;

  /** Lets an attempt fail after one second. */
  private boolean isLast(int partition, long offset, Exception failure) {
    now = now.plus(SECOND);
    refusals.delays(partition, offset, failure, SECOND, now);
    return refusals.isLast(failure, SECOND, now);
  }

  /** Returns how many times a message is tried if every attempt fails after one second. */
  private int attempts(long offset, Exception failure) {
    for (int attempt = 1; ; attempt++) {
      if (isLast(0, offset, failure)) {
        return attempt;
      }
    }
  }

  @Test
  void aPartitionThatWaitsForALockIsReportedOnceWhileOthersContinue() {
    assertThat(refusals.postpones(0, conflict, now)).isEmpty();
    assertThat(refusals.postpones(0, conflict, now.plusSeconds(11))).isPresent();
    assertThat(refusals.postpones(0, conflict, now.plusSeconds(12))).isEmpty();
    refusals.handled(1, 1);
    assertThat(refusals.blocked()).contains("conflict");
    refusals.handled(0, 1);
    assertThat(refusals.blocked()).isNull();
  }

  @Test
  void anErrorIsRetriedAFewTimes() {
    assertThat(attempts(1, new IllegalStateException())).isEqualTo(5);
    assertThat(attempts(2, new SQLException("duplicate", "23505"))).isEqualTo(5);
  }

  @Test
  void aHandlerThatHasEndedItsTransactionIsNotRetried() {
    assertThat(attempts(1, new SQLException("no cursor", Database.NO_SUCH_CURSOR))).isEqualTo(1);
  }

  @Test
  void aStatementThatHasUsedUpTheTimeForAHandlerIsNotRetried() {
    SQLException timeout = new SQLException("statement timeout", "57014");
    SQLException frozen = new SQLException("idle in transaction", "25P03");
    refusals.delays(0, 1, frozen, Database.HANDLER_TIMEOUT, now);
    assertThat(refusals.isLast(frozen, Database.HANDLER_TIMEOUT, now)).isFalse();
    refusals.delays(0, 1, timeout, Database.HANDLER_TIMEOUT, now);
    assertThat(refusals.isLast(timeout, Database.HANDLER_TIMEOUT, now)).isTrue();
  }

  @Test
  void conflictsAreRetriedForMinutesInTotal() {
    assertThat(attempts(1, conflict)).isGreaterThan(60);
    assertThat(refusals.blocked()).contains("conflict");
    assertThat(attempts(2, new IllegalStateException(conflict))).isEqualTo(5);
    now = now.plus(Retries.MAX_RETRY_TIME).plus(SECOND);
    assertThat(attempts(3, conflict)).isGreaterThan(60);
  }

  @Test
  void aMessageThatIsHandledInTheEndDoesNotCount() {
    for (int outage = 0; outage < 10; outage++) {
      for (int attempt = 0; attempt < 50; attempt++) {
        assertThat(isLast(0, outage, conflict)).isFalse();
      }
      refusals.handled(0, outage);
    }
  }

  /** Another instance may be trying the same message, so this one handles others in between. */
  @Test
  void attemptsAddUpEvenIfOtherMessagesAreHandledInBetween() {
    for (int attempt = 1; attempt < 5; attempt++) {
      assertThat(isLast(0, 7, new IllegalStateException())).isFalse();
      assertThat(isLast(1, 3, new IllegalStateException())).isFalse();
      refusals.handled(2, attempt);
    }
    assertThat(isLast(0, 7, new IllegalStateException())).isTrue();
    assertThat(isLast(1, 3, new IllegalStateException())).isTrue();
  }
}
