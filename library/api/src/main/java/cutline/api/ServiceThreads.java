package cutline.api;

import cutline.runtime.EngineService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs each attempt to call one {@link Service} on a virtual thread of its own. There, an interrupt
 * also ends a read from a socket.
 *
 * <p>An attempt that has timed out no longer counts towards the service's limit, so that it holds
 * up no other. But its thread may still ignore the interrupt, so such threads have limits of their
 * own.
 */
final class ServiceThreads<M> implements EngineService.Runner<M> {

  private static final int MAX_STUCK = 1_000;
  private static final int MAX_STUCK_PER_REQUEST = 8;

  private final Service<M> service;
  private final int limit;
  private final ThreadFactory factory;

  /** {@code null} until a node needs it, because a builder can start one node after another. */
  private @Nullable ExecutorService threads;

  /** The id of each attempt that hasn't returned. To use the list, synchronize on it. */
  private final List<String> alive = new ArrayList<>();

  ServiceThreads(String name, int limit, Service<M> service) {
    this.service = service;
    this.limit = limit;
    factory = Thread.ofVirtual().name("service " + name + " ", 1).factory();
  }

  @Override
  public synchronized Runnable start(
      String id, M request, Duration age, EngineService.Outcome<M> outcome) {
    FutureTask<Boolean> attempt = new FutureTask<>(() -> call(id, request, age, outcome), true);
    if (threads == null) {
      threads = Executors.newThreadPerTaskExecutor(factory);
    }
    threads.execute(attempt);
    return () -> attempt.cancel(true);
  }

  private void call(String id, M request, Duration age, EngineService.Outcome<M> outcome) {
    try {
      outcome.answered(callIfRoom(id, request, age));
    } catch (Throwable e) {
      outcome.failed(e); // The attempt is outside the node's state, so even an Error does no harm.
    }
  }

  private M callIfRoom(String id, M request, Duration age) throws Exception {
    synchronized (alive) {
      if (alive.size() >= limit + MAX_STUCK
          || Collections.frequency(alive, id) >= MAX_STUCK_PER_REQUEST) {
        throw new TimeoutException(
            "too many earlier attempts are stuck: give the service's own client a timeout");
      }
      alive.add(id);
    }
    try {
      return service.call(id, request, age);
    } finally {
      synchronized (alive) {
        alive.remove(id);
      }
    }
  }

  @Override
  public synchronized void close() {
    if (threads != null) {
      threads.shutdownNow();
      threads = null;
    }
  }
}
