package cutline.postgres;

import cutline.runtime.store.Store.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * Tells a member's rows from a copy of them, by comparing what the server says about itself with
 * the member's record of its place.
 *
 * <p>The record has four words: the table, the timeline, whether commits waited for a standby
 * server, and, if the store was in its place, the transaction that wrote the record. A promotion
 * changes the timeline, and a reload writes the record in another transaction.
 *
 * <p>An operator can overrule a refusal by appending a word. It has a code for the place, so it
 * means nothing in a copy or after another failover, and the next claim replaces the whole record.
 *
 * @param table identifies the cluster, the database and the table
 * @param recorded empty if there is no record
 * @param writer the transaction that wrote the record's row
 */
record Place(String table, String timeline, boolean hasData, List<String> recorded, String writer) {

  /** The word that an owner appends when it finds that its commits are gone. */
  static final String LOST = "LOST";

  static Place of(Object[] row) {
    List<String> recorded = row[3] instanceof String text ? List.of(text.split(" ")) : List.of();
    return new Place(
        (String) row[0], (String) row[1], (Boolean) row[2], recorded, String.valueOf(row[4]));
  }

  /** Only a store from before there were places has data, but no record. */
  boolean isAtRecordedLocation() {
    if (recorded.size() < 4) {
      return recorded.isEmpty() && hasData;
    }
    if (isLossAccepted()) {
      return false;
    }
    return recorded.contains(trust())
        || (isSameTable() && isSameTimeline() && recorded.get(3).equals(writer));
  }

  void requireNoLoss(Statements statements) throws StoreException {
    boolean isLost = recorded.contains(LOST);
    boolean mayBeLost =
        recorded.size() >= 4 && isSameTable() && !isSameTimeline() && recorded.get(2).equals("f");
    if ((isLost || mayBeLost) && !isLossAccepted()) {
      throw new StoreException(
          "%s, so the store was not opened. Return to the server that has them all, or accept the loss: run %s"
              .formatted(
                  isLost
                      ? "the database has lost confirmed commits"
                      : "the database has failed over without a synchronous standby server, and may have lost confirmed commits",
                  statements.appendByHand(acceptLoss())));
    }
  }

  /** Returns what an operator has decided, as a line for the log. */
  Optional<String> decision() {
    if (isLossAccepted()) {
      return Optional.of("the store has accepted a loss of commits, because of " + acceptLoss());
    }
    return recorded.contains(trust())
        ? Optional.of("the store is trusted without its peers, because of " + trust())
        : Optional.empty();
  }

  String trust() {
    return "TRUST-" + code();
  }

  boolean isLossAccepted() {
    return recorded.contains(acceptLoss());
  }

  String acceptLoss() {
    return "ACCEPT-LOSS-" + code();
  }

  private String code() {
    return "%08x".formatted((table + " " + timeline).hashCode());
  }

  private boolean isSameTable() {
    return recorded.get(0).equals(table);
  }

  private boolean isSameTimeline() {
    return recorded.get(1).equals(timeline);
  }
}
