package cutline.bank.archive;

import cutline.bank.config.BankAddress;
import cutline.bank.config.BankDefinition;
import cutline.bank.domain.Bank;
import cutline.bank.domain.BankSnapshot;
import cutline.runtime.files.FileErrors;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Archives complete and consistent snapshots. A failure causes only a warning, because the snapshot
 * is valid even if it can't be archived.
 */
public final class SnapshotArchiver {

  public static final SnapshotArchiver NONE = new SnapshotArchiver(null, _ -> {});

  private final @Nullable SnapshotArchive archive;
  private final Consumer<String> warnings;
  private String lastFailure = "";

  /** If {@code archive} is {@code null}, nothing is archived. */
  public SnapshotArchiver(@Nullable SnapshotArchive archive, Consumer<String> warnings) {
    this.archive = archive;
    this.warnings = warnings;
  }

  /**
   * Archives a snapshot, if it is exact. A bank of branches then deletes its oldest ones. A bank of
   * clients doesn't, because an earlier bank from the same file has the same id, and its snapshots
   * may be all that is left of it.
   */
  public void keep(BankDefinition bank, BankSnapshot snapshot) {
    keep(bank.id(), snapshot, bank.bank().mode() == Bank.Mode.CONTROLLER);
  }

  /**
   * Archives a snapshot, if it is exact. Deletes nothing, because this may be a bank of clients.
   */
  public void keep(BankAddress bank, BankSnapshot snapshot) {
    keep(bank.id(), snapshot, false);
  }

  /** If the same failure repeats, only the first causes a warning. */
  private synchronized void keep(String bank, BankSnapshot snapshot, boolean mayDelete) {
    if (archive == null || !snapshot.snapshot().isComplete() || snapshot.isInconsistent()) {
      return;
    }
    String failure = "";
    try {
      ArchivedSnapshot archived = new ArchivedSnapshot(bank, snapshot);
      if (mayDelete) {
        archive.add(archived);
      } else {
        archive.addWithoutLimit(archived);
      }
    } catch (IOException e) {
      failure = FileErrors.text(e);
    }
    if (!failure.isEmpty() && !failure.equals(lastFailure)) {
      warnings.accept(
          "Snapshot %s was not archived: %s".formatted(snapshot.snapshot().id(), failure));
    }
    lastFailure = failure;
  }
}
