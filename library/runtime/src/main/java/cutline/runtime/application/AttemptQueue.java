package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.EngineService;
import cutline.runtime.journal.Ids;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides when one service's unanswered requests are attempted. Each is new, running, pausing after
 * a failure, ready for a retry that the {@link RetryBudget} must allow, or parked. All of this is
 * only in memory: after a start or a restore, every request is new.
 */
final class AttemptQueue {

  private static final long FIRST_PAUSE = Duration.ofMillis(250).toNanos();
  private static final long MAX_PAUSE = Duration.ofMinutes(1).toNanos();

  /** A committed request without an answer. These are compared by identity. */
  static final class Outstanding {
    final String id;

    /** Its number in the journal. */
    final long making;

    final long madeAt;
    int failures;

    /** When its attempt times out, or its pause ends. */
    long dueAt;

    Runnable interrupt = () -> {};

    Outstanding(String id, long making, long madeAt) {
      this.id = id;
      this.making = making;
      this.madeAt = madeAt;
    }
  }

  private static final Comparator<Outstanding> BY_TIME =
      Comparator.comparingLong((Outstanding each) -> each.dueAt).thenComparing(each -> each.id);

  private final int limit;
  private final long timeout;
  private final RetryBudget budget;

  /** By id, and oldest first. */
  private final SequencedMap<String, Outstanding> all = new LinkedHashMap<>();

  private final SequencedSet<Outstanding> fresh = new LinkedHashSet<>();

  /** In the order of their starts, and so of their timeouts. */
  private final SequencedSet<Outstanding> running = new LinkedHashSet<>();

  private final NavigableSet<Outstanding> pausing = new TreeSet<>(BY_TIME);

  /**
   * The requests whose pause is over, in two orders, which the retries follow alternately. The
   * first has the fewest failures first, and of those the latest, so that a pile of requests that
   * always fail holds up no other. But during an outage, new failures would then always go first,
   * and the service could never give up on an old request. So the second has the longest wait
   * first.
   */
  private final NavigableSet<Outstanding> readyByFailures =
      new TreeSet<>(
          Comparator.comparingInt((Outstanding each) -> each.failures)
              .thenComparing(BY_TIME.reversed()));

  private final NavigableSet<Outstanding> ready = new TreeSet<>(BY_TIME);
  private boolean wasByFailures;
  private boolean wasRetry;

  AttemptQueue(EngineService<?> service) {
    limit = service.limit();
    timeout = service.timeout().toNanos();
    budget = new RetryBudget(limit);
  }

  void add(Outstanding request) {
    all.put(request.id, request);
    fresh.add(request);
  }

  /** Returns when the oldest request was made; {@code NEVER} if there is none. */
  long oldest() {
    return all.isEmpty() ? NEVER : all.firstEntry().getValue().madeAt;
  }

  boolean isUnanswered(Outstanding request) {
    return request.equals(all.get(request.id));
  }

  Stream<Outstanding> unanswered() {
    return all.values().stream();
  }

  /**
   * Returns the request to attempt, which then counts as running. Call this once {@link #nextStart}
   * has come. New requests and retries alternate, so that neither kind can hold up the other.
   */
  Outstanding start(long now) {
    endPauses(now);
    wasRetry = fresh.isEmpty() || (!wasRetry && nextRetry() <= now);
    Outstanding request = wasRetry ? startRetry(now) : fresh.removeFirst();
    request.dueAt = now + timeout;
    running.add(request);
    return request;
  }

  private void endPauses(long until) {
    while (!pausing.isEmpty() && pausing.first().dueAt <= until) {
      ready.add(pausing.first());
      readyByFailures.add(pausing.removeFirst());
    }
  }

  private Outstanding startRetry(long now) {
    wasByFailures = !wasByFailures;
    Outstanding request = (wasByFailures ? readyByFailures : ready).first();
    ready.remove(request);
    readyByFailures.remove(request);
    budget.retryStarted(now);
    return request;
  }

  long nextStart() {
    if (running.size() >= limit) {
      return NEVER;
    }
    return fresh.isEmpty() ? nextRetry() : AT_ONCE;
  }

  private long nextRetry() {
    long afterPause = pausing.isEmpty() ? NEVER : pausing.first().dueAt;
    return Math.max(ready.isEmpty() ? afterPause : AT_ONCE, budget.nextRetry());
  }

  long nextTimeout() {
    return running.isEmpty() ? NEVER : running.getFirst().dueAt;
  }

  Outstanding firstRunning() {
    return running.getFirst();
  }

  /**
   * Starts a request's pause, unless this attempt has already ended. Returns whether it has started
   * one. The pause doubles each time. Up to half of it depends on the id, so that the requests that
   * have failed together don't all return together.
   *
   * @param earlierFailures tells this attempt from the request's others
   */
  boolean failed(Outstanding request, int earlierFailures, long now) {
    if (request.failures != earlierFailures || !running.remove(request)) {
      return false;
    }
    if (request.failures > 0) {
      budget.retryEnded(/* hasSucceeded= */ false);
    }
    long pause = Math.min(MAX_PAUSE, FIRST_PAUSE << Math.min(request.failures++, 16));
    request.dueAt = now + pause - Ids.number(request.id) % (pause / 2);
    pausing.add(request);
    return true;
  }

  /** Any attempt may answer, even one that has timed out, so the request needn't be running. */
  void answered(Outstanding request) {
    all.remove(request.id);
    var _ = park(request);
  }

  /**
   * Ends a request's attempts, because the service has answered, but leaves it unanswered. Returns
   * whether it had any.
   */
  boolean park(Outstanding request) {
    boolean wasWaiting = pausing.remove(request) || ready.remove(request);
    readyByFailures.remove(request);
    boolean wasRunning = running.remove(request);
    if (wasRunning && request.failures > 0) {
      request.interrupt.run(); // The answer may be an earlier attempt's.
      budget.retryEnded(/* hasSucceeded= */ true);
    }
    if (budget.answered(/* hadFailed= */ request.failures > 0)) {
      endPauses(NEVER); // The outage is over, so nothing needs to wait any longer.
    }
    return wasWaiting || wasRunning;
  }

  void interruptAll() {
    running.forEach(request -> request.interrupt.run());
  }
}
