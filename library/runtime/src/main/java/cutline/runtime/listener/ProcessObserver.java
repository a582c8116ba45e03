package cutline.runtime.listener;

/**
 * Observes everything that one process does, in order. Each event is reported only after it has
 * been committed, so a crash can't undo a reported event. The process waits until {@link #event}
 * returns.
 */
@FunctionalInterface
public interface ProcessObserver<S, M> {

  /**
   * Called for each event. Events are numbered from 1, and the numbering continues after restarts
   * and restores. A gap in the numbers means that some events weren't reported, because the process
   * crashed right after a commit or ran without an observer.
   */
  void event(long number, ProcessEvent<S, M> event);
}
