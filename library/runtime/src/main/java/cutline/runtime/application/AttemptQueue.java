package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.EngineService;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one service's unanswered requests are attempted. Each is new, running, or pausing
 * after a failure. All of this is only in memory: after a start or a restore, every request is new.
 */
final class AttemptQueue {

  private static final long FIRST_PAUSE = Duration.ofMillis(250).toNanos();
  private static final long MAX_PAUSE = Duration.ofMinutes(1).toNanos();

  /** A committed request without an answer. These are compared by identity. */
  static final class Outstanding {
    final String id;
    final long madeAt;
    int failures;

    /** When its attempt times out, or its pause ends. */
    long dueAt;

    Runnable interrupt = () -> {};

    Outstanding(String id, long madeAt) {
      this.id = id;
      this.madeAt = madeAt;
    }
  }

  private final int limit;
  private final long timeout;

  /** By id, and oldest first. */
  private final SequencedMap<String, Outstanding> all = new LinkedHashMap<>();

  private final SequencedSet<Outstanding> fresh = new LinkedHashSet<>();

  /** In the order of their starts, and so of their timeouts. */
  private final SequencedSet<Outstanding> running = new LinkedHashSet<>();

  private final NavigableSet<Outstanding> pausing =
      new TreeSet<>(
          Comparator.comparingLong((Outstanding each) -> each.dueAt)
              .thenComparing(each -> each.id));

  private boolean wasRetry;

  AttemptQueue(EngineService<?> service) {
    limit = service.limit();
    timeout = service.timeout().toNanos();
  }

  void add(String id, long madeAt) {
    Outstanding request = new Outstanding(id, madeAt);
    all.put(id, request);
    fresh.add(request);
  }

  /** Returns when the oldest request was made; {@code NEVER} if there is none. */
  long oldest() {
    return all.isEmpty() ? NEVER : all.firstEntry().getValue().madeAt;
  }

  boolean isUnanswered(Outstanding request) {
    return request.equals(all.get(request.id));
  }

  /**
   * Returns the request to attempt now, which then counts as running; {@code null} if none is due.
   * New requests and retries take turns, so that neither kind can hold up the other.
   */
  @Nullable Outstanding start(long now) {
    if (nextStart() > now) {
      return null;
    }
    wasRetry = fresh.isEmpty() || (!wasRetry && nextRetry() <= now);
    Outstanding request = wasRetry ? pausing.removeFirst() : fresh.removeFirst();
    request.dueAt = now + timeout;
    running.add(request);
    return request;
  }

  long nextStart() {
    if (running.size() >= limit) {
      return NEVER;
    }
    return fresh.isEmpty() ? nextRetry() : AT_ONCE;
  }

  private long nextRetry() {
    return pausing.isEmpty() ? NEVER : pausing.first().dueAt;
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
    long pause = Math.min(MAX_PAUSE, FIRST_PAUSE << Math.min(request.failures++, 16));
    request.dueAt = now + pause - RequestCodec.number(request.id) % (pause / 2);
    pausing.add(request);
    return true;
  }

  /** Any attempt may answer, even one that has timed out, so the request may be pausing. */
  void answered(Outstanding request) {
    all.remove(request.id);
    pausing.remove(request);
    if (running.remove(request) && request.failures > 0) {
      request.interrupt.run(); // The answer may be an earlier attempt's.
    }
  }

  void interruptAll() {
    running.forEach(request -> request.interrupt.run());
  }
}
