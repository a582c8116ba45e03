package cutline.bank.controller;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.BankSnapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Learns what a {@link Controller} does, so that it can be printed. */
public interface ControllerListener {

  /** Called repeatedly while these branches haven't answered. */
  default void waiting(List<String> branches) {}

  /** Called if the timeout has passed, but the controller keeps waiting for a branch to start. */
  default void overdue(ControllerException reason) {}

  /** {@code attached} is true if the bank was already running when this controller connected. */
  default void running(BankDefinition bank, boolean attached) {}

  /** Called repeatedly while the first snapshot waits for the branches to connect to each other. */
  default void connecting(int connections, int pairs) {}

  /**
   * Called when a snapshot starts. Returns a listener for the snapshot's progress, or {@code null}
   * if none is needed.
   */
  default @Nullable SnapshotProgress taking() {
    return null;
  }

  /** Called if branches didn't return their parts, so the snapshot has the initiator's copies. */
  default void notRetrieved(BankSnapshot snapshot, List<String> branches) {}

  /** Called with each snapshot, whether it is complete or not. */
  default void snapshot(BankSnapshot snapshot) {}

  /** Called when the branches have been told a new address for this one. */
  default void moved(Member branch) {}
}
