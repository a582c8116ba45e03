package cutline.backup.debezium;

import cutline.backup.model.BackupException;

/** Two connectors that seem to read one slot. {@code first} is the first in the order of names. */
record Rivals(Connector first, Connector second) {

  private static final String DANGER =
      "whichever starts first gets the slot, and the wrong one skips events";

  /** Returns whether one was restored in place of the other, and they certainly share the slot. */
  boolean areOriginalAndCopy() {
    return haveSameOrigin() && first.sharesSlotWith(second);
  }

  private boolean haveSameOrigin() {
    return first.originalName().equals(second.originalName());
  }

  BackupException refusal(Connect connect) throws BackupException, InterruptedException {
    String message =
        first.sharesSlotWith(second)
            ? "%s and %s both read the slot %s of %s, so %s: %s"
            : "%s and %s both seem to read the slot %s of %s. Only if one really reads another server, list it in \"exclude\": {\"connectors\": [...]}. Otherwise, %s: %s";
    return BackupException.refused(
        message.formatted(first, second, first.slot(), first.dbname(), DANGER, remedy(connect)));
  }

  private String remedy(Connect connect) throws BackupException, InterruptedException {
    if (!haveSameOrigin()) {
      return "delete one of them";
    }
    return first.name().equals(first.originalName())
        ? "the last restore didn't create %s, so stop deploying it, take it out of any \"exclude\" (which would then match the other), and delete it %s. If the other has failed, see \"Never deploy the old name again\" in docs/backup/debezium.md"
            .formatted(first.name(), connect.howToDelete(first))
        : "delete the one that the last restore didn't create (see docs/backup/debezium.md)";
  }
}
