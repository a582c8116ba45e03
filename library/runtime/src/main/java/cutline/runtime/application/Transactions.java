package cutline.runtime.application;

import cutline.core.SnapshotMachine;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
import java.util.function.Supplier;

/**
 * The parts of an epoch that call the application: the invoker, and the messages and timers that it
 * runs.
 */
public record Transactions<S, M>(
    UserCode<S, M> userCode,
    ApplicationInvoker<S, M> invoker,
    UndeliveredMessages<M> undelivered,
    TimerRunner<M> timers,
    Pause pause,
    CommittedEventReporter<S, M> events) {

  /**
   * Loads the application's state, and finishes an interrupted restore of its keyed state.
   *
   * @param machine counts the messages that the application sends. It isn't needed during the load
   */
  public static <S, M> Transactions<S, M> load(
      NodeContext<S, M> context,
      UserCode<S, M> userCode,
      LocalProcess local,
      PeerSet peers,
      KeyedState keyed,
      Supplier<SnapshotMachine<?>> machine)
      throws Store.StoreException {
    var events = new CommittedEventReporter<>(context, local);
    var poison = new PoisonRecords(context.store(), local.restored());
    var invoker =
        new ApplicationInvoker<>(context, userCode, poison, peers, machine, events, keyed);
    // This commits, so it comes after the invoker has read the state. A program that can't read the
    // state must leave the store as it was, and must not fence a process that can.
    if (keyed.finishRestore()) {
      poison.restoreTimers(keyed);
    }
    Pause pause = new Pause(context, peers);
    var undelivered = new UndeliveredMessages<>(context, userCode, poison, invoker, events, pause);
    var timers = new TimerRunner<>(context, userCode.application(), poison, invoker, keyed, pause);
    return new Transactions<>(userCode, invoker, undelivered, timers, pause, events);
  }

  /** Call this in each step, after the last call to the application. */
  public void endStep(long now) {
    invoker.endStep();
    pause.beginIfTooSlow(now);
    timers.updateRecords();
  }
}
