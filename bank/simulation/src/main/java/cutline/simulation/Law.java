package cutline.simulation;

import cutline.simulation.plan.EnumNames;
import org.jspecify.annotations.Nullable;

/** The safety and liveness properties that are checked in every simulated world. */
public enum Law {
  /** Only transfers change balances, and no money is lost or created. */
  MONEY_CONSERVED,
  /** The balances and the money in flight in a complete snapshot add up to the bank's total. */
  SNAPSHOT_EXACT,
  /** No state in a snapshot depends on anything that happened after another process's cut. */
  CUT_CONSISTENT,
  /** The recorded state of a channel consists of exactly the messages in flight at the cut. */
  CHANNEL_STATE_EXACT,
  /** A marker's count is the number of messages sent on its channel before the sender's cut. */
  MARKER_COUNT_EXACT,
  APPLIED_ONCE,
  /** If a call to the application throws an exception, all changes made by the call are undone. */
  CALL_WHOLE,
  /** Every channel delivers all its messages, and a FIFO channel delivers them in order. */
  CHANNEL_COMPLETE,
  /** A process makes a change durable before sending anything that depends on the change. */
  DURABLE_BEFORE_SENT,
  /** A process confirms nothing on a store that lacks a start which a peer remembers. */
  STORE_CURRENT,
  /** Processes restore only complete snapshots for which a restore was requested. */
  RESTORE_EXACT,
  /** A complete snapshot can be restored until 16 later or concurrent snapshots are complete. */
  SNAPSHOT_RESTORABLE,
  /** Keyed state matches the rest of the state: in snapshots, and after restores and failures. */
  KEYED_STATE_EXACT,
  /** A running initiator decides each snapshot once, at most a second after the deadline. */
  SNAPSHOT_ENDS,
  /** A snapshot completes if nothing goes wrong in the six seconds before its deadline. */
  SNAPSHOT_COMPLETES,
  ID_UNIQUE,
  /** A process stops, abandons a snapshot or blames another process only for a good reason. */
  NO_FALSE_ALARM,
  /** Once all snapshots are decided, no process is still recording. */
  NO_RECORDING_LEFT,
  /** Processes delete data that they no longer need. */
  MEMORY_BOUNDED,
  /** Within a minute after the last fault, all processes are running and have no work left. */
  COMES_TO_REST,
  /** No process breaks one of its own invariants, or fails with an unexpected exception. */
  NO_BUG;

  @SuppressWarnings("AnnotateFormatMethod") // @FormatMethod would need an extra dependency.
  BrokenLaw.Found broken(String sentence, @Nullable Object... about) {
    return new BrokenLaw.Found(
        new BrokenLaw(this, about.length == 0 ? sentence : sentence.formatted(about)));
  }

  @Override
  public String toString() {
    return EnumNames.of(this);
  }
}
