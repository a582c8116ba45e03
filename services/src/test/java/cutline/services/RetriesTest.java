package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

class RetriesTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private final SQLException conflict = new SQLException("conflict", "40001");

  private final List<String> log = new ArrayList<>();
  private final Retries retries = new Retries(log::add);
  private Duration now = Duration.ZERO;

  /** Lets an attempt fail after one second. */
  private boolean isLast(int partition, long fingerprint, Exception failure) {
    now = now.plus(SECOND);
    return retries.fail(partition, fingerprint, failure, SECOND, now) == null;
  }

  /** Returns how many times a message is tried if every attempt fails after one second. */
  private int attempts(long fingerprint, Exception failure) {
    for (int attempt = 1; ; attempt++) {
      if (isLast(0, fingerprint, failure)) {
        return attempt;
      }
    }
  }

  @Test
  void aPartitionThatWaitsForALockIsReportedOnceWhileOthersContinue() {
    retries.postpone(0, conflict, now);
    assertThat(log).isEmpty();
    retries.postpone(0, conflict, now.plusSeconds(11));
    retries.postpone(0, conflict, now.plusSeconds(12));
    assertThat(log).hasSize(1);
    retries.handled(1, 1);
    assertThat(retries.blocked()).contains("conflict");
    retries.handled(0, 1);
    assertThat(retries.blocked()).isNull();
  }

  @Test
  void aPartitionThatHasNotBeenTriedAgainDuringABacklogIsStillReported() {
    retries.postpone(0, conflict, now);
    retries.postpone(0, conflict, now.plusSeconds(11));
    retries.forgetOld(now.plusSeconds(60), 0, 1);
    assertThat(retries.blocked()).contains("conflict");
    retries.forgetOld(now.plusSeconds(60), 1); // Another instance has taken the partition.
    assertThat(retries.blocked()).isNull();
  }

  @Test
  void theNewestReasonIsReported() {
    retries.postpone(1, new SQLException("locked"), now);
    retries.postpone(1, new SQLException("locked"), now.plusSeconds(11));
    retries.fail(0, 1, conflict, Duration.ofSeconds(5), now.plusSeconds(16));
    assertThat(retries.blocked()).contains("conflict");
    retries.postpone(Retries.ALL_PARTITIONS, new SQLException("outage"), now.plusSeconds(17));
    retries.postpone(Retries.ALL_PARTITIONS, new SQLException("outage"), now.plusSeconds(28));
    assertThat(retries.blocked()).contains("outage");
    retries.forgetOld(now.plusSeconds(39), 0, 1);
    assertThat(retries.blocked()).contains("locked");
  }

  @Test
  void aHugeErrorMessageIsShortenedButKeepsItsCause() {
    attempts(1, new IllegalStateException("x".repeat(1_000_000), new SQLException("too long")));
    assertThat(retries.verdict(0, 1)).hasSizeLessThan(10_000).endsWith("too long");
  }

  @Test
  void anErrorIsRetriedAFewTimes() {
    assertThat(attempts(1, new IllegalStateException())).isEqualTo(5);
    assertThat(attempts(2, new SQLException("duplicate", "23505"))).isEqualTo(5);
  }

  @Test
  void aQueryThatWasPreparedBeforeAMigrationIsRetriedUntilThePoolHasRecovered() {
    assertThat(attempts(1, new SQLException("not supported", "0A000"))).isEqualTo(5);
    assertThat(attempts(2, new SQLException("cached plan must not change result type", "0A000")))
        .isGreaterThan(50);
  }

  @Test
  void aStalePlanIsRecognizedInAnyLanguage() {
    String fields = "C0A000\0Mgecachter Plan\0RRevalidateCachedQuery\0";
    SQLException stale = new PSQLException(new ServerErrorMessage(fields));
    assertThat(attempts(1, new BatchUpdateException("batch", "0A000", new int[0], stale)))
        .isGreaterThan(50);
  }

  @Test
  void aHandlerCanDeclareAnyErrorTemporary() {
    assertThat(
            attempts(
                1, new SQLTransientException("not yet", new SQLException("no parent", "23503"))))
        .isGreaterThan(50);
    assertThat(Errors.state(new SQLTransientException("later", "HYT00"))).isEqualTo("08000");
  }

  @Test
  void aStatementInAFinallyBlockDoesNotHideAConflict() {
    assertThat(attempts(1, new SQLException("aborted", "25P02", conflict))).isGreaterThan(50);
  }

  @Test
  void aHandlersOwnMissingCursorIsAnOrdinaryError() {
    assertThat(attempts(1, new SQLException("my_cursor", Database.NO_SUCH_CURSOR))).isEqualTo(5);
  }

  @Test
  void aHandlerThatHasEndedItsTransactionIsNotRetried() {
    assertThat(attempts(1, new SQLException("cutline_handling", Database.NO_SUCH_CURSOR)))
        .isEqualTo(1);
  }

  @Test
  void aVerdictStandsUntilItsMessageIsGone() {
    assertThat(isLast(0, 1, new SQLException("cutline_handling", Database.NO_SUCH_CURSOR)))
        .isTrue();
    assertThat(isLast(0, 1, conflict)).isTrue(); // Setting the message aside has failed.
    retries.handled(0, 2);
    assertThat(retries.verdict(0, 1)).contains("cutline_handling");
    assertThat(retries.verdict(0, 2)).isNull();
    retries.handled(0, 1);
    assertThat(retries.verdict(0, 1)).isNull();
  }

  @Test
  void theTimeInWhichACrashedDatabaseRecoversCounts() {
    SQLException crash = new SQLException("connection lost", "08006");
    for (int attempt = 0; attempt < 6; attempt++) {
      assertThat(isLast(0, 1, crash)).isFalse();
      now = now.plusSeconds(30);
    }
    assertThat(isLast(0, 1, crash)).isTrue();
  }

  @Test
  void anOutageDoesNotUseUpTheTimeForConflicts() {
    assertThat(isLast(0, 1, new SQLException("connection lost", "08006"))).isFalse();
    now = now.plusMinutes(4);
    assertThat(attempts(1, conflict)).isGreaterThan(60);
  }

  @Test
  void aMessageThatAnotherInstanceHasTakenOverIsNoLongerReported() {
    retries.fail(0, 1, conflict, Duration.ofSeconds(6), now);
    retries.forgetOld(now.plusSeconds(1));
    assertThat(retries.blocked()).contains("conflict");
    retries.forgetOld(now.plusSeconds(11));
    assertThat(retries.blocked()).isNull();
  }

  @Test
  void aStatementThatHasUsedUpTheTimeForAHandlerIsNotRetried() {
    SQLException timeout = new SQLException("statement timeout", "57014");
    SQLException frozen = new SQLException("idle in transaction", "25P03");
    assertThat(retries.fail(0, 1, frozen, Database.HANDLER_TIMEOUT, now)).isPositive();
    assertThat(retries.fail(1, 1, timeout, Duration.ofMinutes(4), now)).isPositive();
    assertThat(retries.fail(2, 1, timeout, Database.HANDLER_TIMEOUT, now)).isNull();
  }

  /** Two instances take turns with the message. */
  @Test
  void slowAttemptsAddUpEvenIfTheyAreMinutesApart() {
    Duration attempt = Duration.ofMinutes(2);
    assertThat(retries.fail(0, 1, conflict, attempt, now.plusMinutes(2))).isPositive();
    assertThat(retries.fail(0, 1, conflict, attempt, now.plusMinutes(6))).isNull();
  }

  @Test
  void conflictsAreRetriedForMinutesInTotal() {
    assertThat(attempts(1, conflict)).isGreaterThan(60);
    assertThat(retries.blocked()).contains("conflict");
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
      retries.handled(0, outage);
    }
  }

  /** Another instance may be trying the same message, so this one handles others in between. */
  @Test
  void attemptsAddUpEvenIfOtherMessagesAreHandledInBetween() {
    for (int attempt = 1; attempt < 5; attempt++) {
      assertThat(isLast(0, 7, new IllegalStateException())).isFalse();
      assertThat(isLast(1, 3, new IllegalStateException())).isFalse();
      retries.handled(2, attempt);
    }
    assertThat(isLast(0, 7, new IllegalStateException())).isTrue();
    assertThat(isLast(1, 3, new IllegalStateException())).isTrue();
  }

  /** Another instance has handled the message during which this one was frozen. */
  @Test
  void aLongFreezeDoesNotUseUpTheTimeOfOtherMessages() {
    Retries thawed = new Retries(line -> {});
    Duration frozen = Retries.MAX_RETRY_TIME.plusSeconds(10);
    thawed.fail(0, 1, new SQLException("idle for too long", "25P03"), frozen, frozen);
    SQLException locked = new SQLException("locked", Errors.LOCK_TIMEOUT);
    for (int i = 0; i < 20; i++) {
      assertThat(thawed.fail(1, 2, locked, Duration.ZERO, frozen.plusSeconds(i))).isNotNull();
    }
  }

  @Test
  void aTemporaryErrorWithoutAnSqlStateIsRetriedForMinutes() {
    Exception noConnection = new SQLTransientConnectionException("the pool is empty");
    assertThat(attempts(1, new IllegalStateException(noConnection))).isGreaterThan(60);
  }

  @Test
  void aTransactionTimeoutIsTemporaryLikeOtherTimeouts() {
    assertThat(attempts(1, new SQLException("transaction timeout", "25P04"))).isGreaterThan(50);
  }
}
