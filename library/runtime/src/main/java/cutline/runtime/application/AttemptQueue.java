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

  /** A committed request. Requests are compared by identity. */
  static final class Request {
    final String id;
    final long madeAt;
    int failures;

    /** When its attempt times out, or its pause ends. */
    long dueAt;

    Runnable interrupt = () -> {};

    Request(String id, long madeAt) {
      this.id = id;
      this.madeAt = madeAt;
    }
  }

  private final int limit;
  private final long timeout;

  /** By id, and oldest first. */
  private final SequencedMap<String, Request> all = new LinkedHashMap<>();

  private final SequencedSet<Request> fresh = new LinkedHashSet<>();

  /** In the order of their starts, and so of their timeouts. */
  private final SequencedSet<Request> running = new LinkedHashSet<>();

  private final NavigableSet<Request> pausing =
      new TreeSet<>(
          Comparator.comparingLong((Request each) -> each.dueAt).thenComparing(each -> each.id));

  private boolean wasRetry;

  AttemptQueue(EngineService<?> service) {
    limit = service.limit();
    timeout = service.timeout().toNanos();
  }

  void add(String id, long madeAt) {
    Request request = new Request(id, madeAt);
    all.put(id, request);
    fresh.add(request);
  }

  /** Returns when the oldest request was made; {@code NEVER} if there is none. */
  long oldest() {
    return all.isEmpty() ? NEVER : all.firstEntry().getValue().madeAt;
  }

  boolean isUnanswered(Request request) {
    return request.equals(all.get(request.id));
  }

  /**
   * Returns the request to attempt now, which then counts as running; {@code null} if none is due.
   * New requests and retries take turns, so that neither kind can hold up the other.
   */
  @Nullable Request start(long now) {
    if (nextStart() > now) {
      return null;
    }
    wasRetry = fresh.isEmpty() || (!wasRetry && nextRetry() <= now);
    Request request = wasRetry ? pausing.removeFirst() : fresh.removeFirst();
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

  Request firstRunning() {
    return running.getFirst();
  }

  /**
   * Starts a request's pause, unless this attempt has already ended. Returns whether it has started
   * one. The pause doubles each time. Up to half of it depends on the id, so that the requests that
   * have failed together don't all return together.
   *
   * @param earlierFailures tells this attempt from the request's others
   */
  boolean failed(Request request, int earlierFailures, long now) {
    if (request.failures != earlierFailures || !running.remove(request)) {
      return false;
    }
    long pause = Math.min(MAX_PAUSE, FIRST_PAUSE << Math.min(request.failures++, 16));
    request.dueAt = now + pause - RequestCodec.number(request.id) % (pause / 2);
    pausing.add(request);
    return true;
  }

  /** Any attempt may answer, even one that has timed out, so the request may be pausing. */
  void answered(Request request) {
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
