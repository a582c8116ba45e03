package cutline.bank.controller;

import cutline.core.SnapshotId;
import java.util.List;

/** Follows a running snapshot, for a progress bar, and can cancel it. */
@FunctionalInterface
public interface SnapshotProgress {

  /**
   * Called repeatedly while a snapshot is running. {@code markers} is the total number of markers
   * to expect, and {@code awaited} names the branches or connections that are missing.
   */
  void markers(SnapshotId id, int arrived, int markers, List<String> awaited);

  /** Called repeatedly until the initiator has answered that the snapshot has started. */
  default void unanswered() {}

  /** Checked repeatedly. If it returns true, the snapshot ends without the missing branches. */
  default boolean isCancelled() {
    return false;
  }
}
