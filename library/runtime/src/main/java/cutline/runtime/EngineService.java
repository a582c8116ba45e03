package cutline.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Something outside the system, which the engine calls until it has answered a request.
 *
 * @param limit how many attempts may run at once
 * @param timeout after how long an attempt counts as failed
 */
public record EngineService<M>(int limit, Duration timeout, Runner<M> runner) {

  /** Makes the attempts, since an engine has no threads. */
  public interface Runner<M> {

    /** Starts an attempt without waiting for it, and returns an action that interrupts it. */
    Runnable start(String id, M request, Duration age, Outcome<M> outcome);

    /** Interrupts all attempts without waiting for them, because the process has stopped. */
    default void close() {}
  }

  /** Receives the end of an attempt, from any thread. It may come late, twice or never. */
  public interface Outcome<M> {

    /** Reports the service's answer. {@code null} counts as a failure. */
    void answered(@Nullable M answer);

    /** Reports that the attempt has failed. */
    void failed(Throwable cause);
  }
}
