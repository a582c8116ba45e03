package cutline.core;

import static cutline.core.Invariant.check;

import java.util.Arrays;

/**
 * Tracks one process's progress in recording an undecided snapshot. An incoming channel is closed
 * once all messages sent before the sender's cut have arrived.
 */
final class Recording {

  static final long UNANNOUNCED = -1;

  private final SnapshotId id;
  private final long[] announced;
  private final long[] arrived;
  private int open;
  private long recorded;
  private boolean failed;

  /**
   * Starts a recording. {@code arrived[i]} is the number of messages that this process had received
   * from process {@code i} before it recorded its own state.
   */
  Recording(SnapshotId id, int[] incoming, long[] arrived) {
    this.id = id;
    this.arrived = arrived.clone();
    this.announced = new long[arrived.length];
    Arrays.fill(announced, UNANNOUNCED);
    this.open = incoming.length;
  }

  Recording(RecordingState state, int[] incoming) {
    this(state.id(), incoming, state.arrived());
    System.arraycopy(state.announced(), 0, announced, 0, announced.length);
    this.recorded = state.recorded();
    this.failed = state.failed();
    for (int from : incoming) {
      if (isClosed(from)) {
        open--;
      }
    }
  }

  RecordingState state() {
    return new RecordingState(id, announced.clone(), arrived.clone(), recorded, failed);
  }

  SnapshotId id() {
    return id;
  }

  int open() {
    return open;
  }

  boolean isFinal() {
    return failed || open == 0;
  }

  boolean isFailed() {
    return failed;
  }

  boolean isAnnounced(int from) {
    return announced[from] != UNANNOUNCED;
  }

  boolean isClosed(int from) {
    return isAnnounced(from) && arrived[from] >= announced[from];
  }

  long arrived(int from) {
    return arrived[from];
  }

  long recorded() {
    return recorded;
  }

  void announce(int from, long messagesBefore) {
    check(!isFinal() && !isAnnounced(from), "only the first marker on a channel counts");
    announced[from] = messagesBefore;
    closeIfAllArrived(from);
  }

  void record(int from) {
    check(!isFinal() && !isClosed(from), "only open channels are recorded");
    arrived[from]++;
    recorded++;
    closeIfAllArrived(from);
  }

  private void closeIfAllArrived(int from) {
    if (isClosed(from)) {
      check(arrived[from] == announced[from], "a channel closes at exactly its marker's count");
      open--;
    }
  }

  void fail() {
    check(!isFinal(), "a recording ends only once");
    failed = true;
  }

  void checkInvariants(int[] incoming, boolean[] isFifo, long[] received) {
    int closed = 0;
    for (int from : incoming) {
      check(arrived[from] <= received[from], "a recording counts only received messages");
      if (isClosed(from)) {
        closed++;
        check(arrived[from] == announced[from], "a closed channel stays at its marker's count");
      } else if (isFifo[from] && !failed) {
        check(!isAnnounced(from), "a marker closes a FIFO channel");
        check(arrived[from] == received[from], "every message on an open FIFO channel is recorded");
      }
    }
    check(open == incoming.length - closed, "the count of open channels is exact");
  }
}
