package cutline.bank.archive;

import cutline.bank.domain.BankSnapshot;
import cutline.core.SnapshotId;
import java.util.Objects;

/**
 * The contents of a file in the archive: an exact snapshot, and the id of its bank.
 *
 * @param bank 32 lowercase hexadecimal digits
 */
public record ArchivedSnapshot(String bank, BankSnapshot snapshot) {

  public ArchivedSnapshot {
    if (!bank.matches("[0-9a-f]{32}")) {
      throw new IllegalArgumentException("the bank's id is not 32 hexadecimal digits");
    }
    if (snapshot.snapshot().id() == null
        || !snapshot.snapshot().isComplete()
        || snapshot.isInconsistent()) {
      throw new IllegalArgumentException("the snapshot is incomplete or inconsistent");
    }
  }

  public SnapshotId id() {
    return Objects.requireNonNull(snapshot.snapshot().id());
  }

  public String json() {
    return SnapshotJson.line(snapshot, bank);
  }

  static ArchivedSnapshot read(String json) {
    SnapshotJson read = SnapshotJson.read(json);
    return new ArchivedSnapshot(String.valueOf(read.bank()), read.snapshot());
  }
}
