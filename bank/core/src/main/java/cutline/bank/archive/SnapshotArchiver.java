package cutline.bank.archive;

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
   * Archives a snapshot of {@code bank}, if the snapshot is exact. If the same failure repeats,
   * only the first causes a warning.
   */
  public synchronized void keep(BankDefinition bank, BankSnapshot snapshot) {
    if (archive == null || !snapshot.snapshot().isComplete() || snapshot.isInconsistent()) {
      return;
    }
    String failure = "";
    try {
      ArchivedSnapshot archived = new ArchivedSnapshot(bank.id(), snapshot);
      // All banks of clients from the same file have the same id. So none of them deletes old
      // snapshots, which may be all that is left of an earlier bank.
      if (bank.bank().mode() == Bank.Mode.CLIENTS) {
        archive.addWithoutLimit(archived);
      } else {
        archive.add(archived);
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
