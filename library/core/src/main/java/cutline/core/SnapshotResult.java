package cutline.core;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A decided snapshot: the states of the processes and of the channels between them. Only a {@link
 * SnapshotStatus#COMPLETE} snapshot is a consistent global state. With any other status, the states
 * of some processes and channels may be missing.
 *
 * @param id the snapshot's id; null if the initiator never announced an id
 * @param reason a sentence that says why the snapshot isn't complete; null if it is complete
 * @param states the local state of each process
 * @param channels the messages in flight on each channel, in order of arrival; empty channels are
 *     left out
 * @param markers the number of markers received by the processes in {@code states}
 */
public record SnapshotResult<S, M>(
    @Nullable SnapshotId id,
    String initiator,
    SnapshotStatus status,
    @Nullable String reason,
    SortedMap<String, S> states,
    SortedMap<Channel, List<M>> channels,
    int markers) {

  /**
   * Throws an {@link IllegalArgumentException} if a complete snapshot has a reason, or another one
   * has none.
   */
  public SnapshotResult {
    if ((status == SnapshotStatus.COMPLETE) != (reason == null)) {
      throw new IllegalArgumentException(
          "a snapshot has a reason if and only if it is not complete: "
              + status
              + ", reason "
              + reason);
    }
  }

  /** Returns whether every member has delivered its part, so that the snapshot is consistent. */
  public boolean isComplete() {
    return status == SnapshotStatus.COMPLETE;
  }
}
