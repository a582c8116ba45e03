package cutline.postgres;

import cutline.runtime.store.Store.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * Tells whether a member's rows have moved. Rows that were copied, reloaded or promoted may lack
 * the latest commits, and nothing in the data shows that. So the store records a fingerprint of its
 * location, and compares it with the actual location whenever it is opened.
 *
 * <p>The recorded location has four words:
 *
 * <ol>
 *   <li>the {@code table}, which differs in another cluster, database or schema;
 *   <li>the {@code timeline}, which changes when a replica is promoted;
 *   <li>{@code t} if commits waited for a synchronous replica, otherwise {@code f};
 *   <li>the transaction that wrote the record, which no longer matches {@code writer} once the rows
 *       are reloaded; or {@code -} if the store hasn't been verified at this location.
 * </ol>
 *
 * <p>An operator can overrule a refusal by appending {@code TRUST-<code>} or {@code
 * ACCEPT-LOSS-<code>}. The code is a hash of the table and the timeline, so the word has no effect
 * in a copy, or after another failover. It works only once, because the next claim replaces the
 * whole record.
 *
 * @param table identifies the cluster, the database and the table that the rows are in now
 * @param timeline the server's current WAL timeline, or its {@linkplain #START_TIME start time}
 * @param hasData whether the member has any entries
 * @param recorded the words of the recorded location; empty if there is none
 * @param writer the transaction that wrote the record's row, according to its {@code xmin}
 */
record LocationFingerprint(
    String table, String timeline, boolean hasData, List<String> recorded, String writer) {

  /** The word that an owner appends when it finds that its commits are gone. */
  static final String LOST = "LOST";

  /**
   * Some servers, such as Amazon Aurora, don't tell their timeline. This prefix and the server's
   * start time then take its place. That time changes with every failover, but also with every
   * restart. So a change makes the store count as moved, but is no reason to refuse it.
   */
  static final String START_TIME = "started@";

  static boolean isStartTime(String timeline) {
    return timeline.startsWith(START_TIME);
  }

  static LocationFingerprint of(Object[] row) {
    List<String> recorded = row[3] instanceof String text ? List.of(text.split(" ")) : List.of();
    return new LocationFingerprint(
        (String) row[0], (String) row[1], (Boolean) row[2], recorded, String.valueOf(row[4]));
  }

  /**
   * Returns whether the store hasn't moved, or an operator has said to treat it that way. A store
   * with data but no record was written by a version that recorded no locations, and counts as not
   * moved.
   */
  boolean isAtRecordedLocation() {
    if (recorded.size() < 4) {
      return recorded.isEmpty() && hasData;
    }
    if (isLossAccepted()) {
      return false;
    }
    return recorded.contains(trustWord())
        || (isSameTable() && isSameTimeline() && recorded.get(3).equals(writer));
  }

  /**
   * Refuses a store that may have lost confirmed commits, unless an operator has accepted that.
   * Either an owner has noticed the loss, or a server was promoted while commits waited for no
   * replica. That may be the same server, as after a restart under Patroni, but SQL can't tell.
   */
  void requireNoLoss(Statements statements) throws StoreException {
    boolean isLost = recorded.contains(LOST);
    boolean mayBeLost = recorded.size() >= 4 && isPromoted() && recorded.get(2).equals("f");
    if ((isLost || mayBeLost) && !isLossAccepted()) {
      throw new StoreException(
          (isLost
                  ? "the database has lost confirmed commits, so the store was not opened. Return to the server that has them all, or accept the loss: run "
                  : "the database is on a new timeline and had no synchronous replica, so the store was not opened. A failover may have lost confirmed commits, but a restart of the same server, as under Patroni, has lost none. Return to the server that has all commits. If this is that server, or you accept the loss, run ")
              + statements.appendByHand(acceptLossWord()));
    }
  }

  /**
   * Returns a log line about the operator's {@code TRUST} or {@code ACCEPT-LOSS}; empty if there is
   * neither.
   */
  Optional<String> decision() {
    if (isLossAccepted()) {
      return Optional.of(
          "the store has accepted a loss of commits, because of " + acceptLossWord());
    }
    return recorded.contains(trustWord())
        ? Optional.of("the store is trusted without its peers, because of " + trustWord())
        : Optional.empty();
  }

  String trustWord() {
    return "TRUST-" + code();
  }

  boolean isLossAccepted() {
    return recorded.contains(acceptLossWord());
  }

  String acceptLossWord() {
    return "ACCEPT-LOSS-" + code();
  }

  private String code() {
    return "%08x".formatted((table + " " + timeline).hashCode());
  }

  private boolean isPromoted() {
    return isSameTable()
        && !isSameTimeline()
        && !isStartTime(timeline)
        && !isStartTime(recorded.get(1));
  }

  private boolean isSameTable() {
    return recorded.get(0).equals(table);
  }

  private boolean isSameTimeline() {
    return recorded.get(1).equals(timeline);
  }
}
