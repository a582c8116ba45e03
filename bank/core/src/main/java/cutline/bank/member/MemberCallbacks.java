package cutline.bank.member;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.domain.TransferListener;
import cutline.core.SnapshotId;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.ProcessObserver;
import org.jspecify.annotations.Nullable;

/** Learns what a branch or a client does, so that it can be logged. */
public interface MemberCallbacks extends TransferListener, NodeListener<BranchState, Transfer> {

  /**
   * Called once per incarnation of the process. The returned observer receives all of the process's
   * events.
   */
  default @Nullable ProcessObserver<BranchState, Transfer> observer(
      String member, BankDefinition bank) {
    return null;
  }

  default void joined(BankDefinition bank) {}

  default void settingsChanged(BankDefinition before, BankDefinition after) {}

  /** {@code line} contains the time, who gave the command, and the command. */
  default void commandGiven(String line) {}

  /** Called when this process has answered {@code RetrieveSnapshot} with its part. */
  default void retrieved(SnapshotId snapshot) {}

  default void recovered(BankDefinition bank, long balance) {}

  /**
   * Called when a process starts in a bank that has been restored before. Log the epoch, because an
   * earlier incarnation may have died before it logged the last restore.
   */
  default void startedInEpoch(long epoch) {}

  /** Returns the step that deletes the stopped members' state, for users; empty if unknown. */
  default String howToStartOver() {
    return "";
  }
}
