package cutline.services;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how many times to retry a message that could not be handled. If the error may be
 * temporary, retries continue for a few minutes. This limit applies to all messages that keep
 * failing together, because other messages must wait during retries.
 */
final class Retries {

  static final Duration MAX_RETRY_TIME = Duration.ofMinutes(3);
  private static final int MAX_ATTEMPTS = 5;
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int MAX_PAUSE_FACTOR = 10;
  private static final Duration REPORT_DELAY = Duration.ofSeconds(5);
  private static final Duration POSTPONED_REPORT_DELAY = Duration.ofSeconds(10);

  /** Stands for a partition if the whole receiver has failed. */
  static final int ALL_PARTITIONS = -1;

  /**
   * Stands for a partition if the database looks like a replica, as it briefly does after a
   * failover.
   */
  static final int REPLICA = -2;

  /**
   * The failed attempts to handle a message. The last one leaves a {@code verdict}.
   *
   * @param fingerprint identifies the message. Its offset changes if it is sent again
   * @param since when the first attempt failed
   */
  private record Failure(
      long fingerprint, Duration since, int attempts, Duration spent, @Nullable String verdict) {}

  /**
   * The message that failed last in each partition. Between two attempts, this instance may handle
   * messages in other partitions, because another instance is trying the same message.
   */
  private final Map<Integer, Failure> failures = new ConcurrentHashMap<>();

  /** Since when a partition has been waiting for something other than its own message. */
  private record Postponed(Duration since, Duration last, String reason) {
    boolean isLong() {
      return last.minus(since).compareTo(POSTPONED_REPORT_DELAY) > 0;
    }

    boolean isOld(Duration now) {
      return now.minus(last).compareTo(POSTPONED_REPORT_DELAY) > 0;
    }
  }

  private final Map<Integer, Postponed> postponed = new ConcurrentHashMap<>();

  private final Consumer<String> log;

  /**
   * When a temporary error last got a message set aside; {@code null} if a retry has worked since.
   */
  private @Nullable Duration gaveUpAt;

  private volatile @Nullable String blocked;
  private volatile Duration blockedAt = Duration.ZERO;

  /** {@code log} receives the reason when messages have been waiting for a few seconds. */
  Retries(Consumer<String> log) {
    this.log = log;
  }

  /** Records a failed attempt. Returns the pause before the next; {@code null} to give up. */
  @Nullable Duration fail(
      int partition, long fingerprint, @Nullable Throwable why, Duration attempt, Duration now) {
    postponed.remove(partition);
    Failure last = failures.get(partition);
    if (last == null || last.fingerprint() != fingerprint) {
      last = new Failure(fingerprint, now, 0, Duration.ZERO, null);
      blocked = null;
    }
    int attempts = last.attempts() + 1;
    Duration pause = PAUSE.multipliedBy(Math.min(attempts, MAX_PAUSE_FACTOR));
    Duration spent = last.spent().plus(attempt).plus(pause);
    if (spent.compareTo(REPORT_DELAY) >= 0) {
      String reason =
          "a message can't be handled, and other messages are waiting for it: " + Errors.text(why);
      if (blocked == null) {
        log.accept(reason);
      }
      blocked = reason;
      blockedAt = now;
    }
    String state = Errors.state(why);
    boolean isTemporary = state.matches(Errors.TEMPORARY);
    boolean mayWait =
        isTemporary && (gaveUpAt == null || now.minus(gaveUpAt).compareTo(MAX_RETRY_TIME) > 0);
    // If the message crashes the database, most of the time passes between the attempts.
    boolean keepsCrashing =
        !state.matches(Errors.CONFLICT) && now.minus(last.since()).compareTo(MAX_RETRY_TIME) > 0;
    boolean mayRetry = (mayWait && !keepsCrashing) || attempts < MAX_ATTEMPTS;
    boolean isTooSlow =
        attempts > 1
            ? spent.compareTo(MAX_RETRY_TIME) > 0
            : state.equals(Errors.CANCELED) && attempt.compareTo(Database.HANDLER_TIMEOUT) >= 0;
    // A handler that has ended its transaction may have left changes, which a retry would repeat.
    boolean isLast = !mayRetry || isTooSlow || Database.hasEndedTransaction(why);
    if (isLast && isTemporary) {
      gaveUpAt = now;
    }
    String verdict = last.verdict() == null && isLast ? Errors.text(why) : last.verdict();
    failures.put(partition, new Failure(fingerprint, last.since(), attempts, spent, verdict));
    return verdict == null ? pause : null;
  }

  /** Keeps a message out of batches, without counting an attempt. */
  void suspect(int partition, long fingerprint, Duration now) {
    failures.put(partition, new Failure(fingerprint, now, 0, Duration.ZERO, null));
  }

  boolean isSuspect(int partition, long fingerprint) {
    Failure last = failures.get(partition);
    return last != null && last.fingerprint() == fingerprint;
  }

  /** Returns why a message must be set aside, if that has been decided but has failed so far. */
  @Nullable String verdict(int partition, long fingerprint) {
    Failure last = failures.get(partition);
    return last != null && last.fingerprint() == fingerprint ? last.verdict() : null;
  }

  void postpone(int partition, @Nullable Throwable why, Duration now) {
    Postponed before = postponed.getOrDefault(partition, new Postponed(now, now, ""));
    Postponed after =
        new Postponed(
            before.since(),
            now,
            "messages have been waiting for several seconds: " + Errors.text(why));
    postponed.put(partition, after);
    if (after.isLong() && !before.isLong()) {
      log.accept(after.reason());
    }
  }

  /**
   * Forgets why messages were waiting, for example in partitions that have been reassigned.
   *
   * @param untried partitions that keep their reasons, because a backlog has prevented new attempts
   */
  void forgetOld(Duration now, int... untried) {
    if (now.minus(blockedAt).compareTo(POSTPONED_REPORT_DELAY) > 0) {
      blocked = null;
    }
    postponed
        .entrySet()
        .removeIf(each ->
            each.getValue().isOld(now) && IntStream.of(untried).noneMatch(each.getKey()::equals));
  }

  /** Returns the newest reason, because an older one may no longer be true. */
  @Nullable String blocked() {
    String failing = blocked;
    return postponed.values().stream()
        .filter(each -> each.isLong() && (failing == null || each.last().compareTo(blockedAt) > 0))
        .max(Comparator.comparing(Postponed::last))
        .map(Postponed::reason)
        .orElse(failing);
  }

  /**
   * Call this method when a record is done. If its message had failed, that was temporary.
   *
   * @param fingerprint 0 if no message was handled, for example because it has arrived too early
   */
  void handled(int partition, long fingerprint) {
    postponed.remove(partition);
    Failure last = failures.get(partition);
    if (last != null && last.fingerprint() == fingerprint) {
      failures.remove(partition);
      gaveUpAt = last.verdict() == null ? null : gaveUpAt;
    }
    blocked = null;
  }

  /** Call this method when the message that failed last in a partition has been set aside. */
  void end(int partition) {
    postponed.remove(partition);
    failures.remove(partition);
    blocked = null;
  }
}
