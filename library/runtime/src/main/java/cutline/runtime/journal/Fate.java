package cutline.runtime.journal;

import com.google.protobuf.ByteString;
import cutline.runtime.saved.Making;
import cutline.runtime.saved.Settlement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What has become of a making in one state. It is exactly one of known, settled and listed. */
record Fate(Making row, Known state) {

  /**
   * Returns whether the state has made this request. A row without positions only holds the answer
   * to a request that has never been forgotten. An imported row is unknown only to the states that
   * have imported it, because nothing says where it was first made.
   */
  boolean isKnown() {
    if (state.hasAny(row.getMadeList())) {
      return true;
    }
    return row.getImportedCount() == 0
        ? row.getMadeCount() == 0
        : !state.hasAny(row.getImportedList());
  }

  @Nullable Settlement settlement() {
    return row.getSettlementsList().stream()
        .filter(each -> state.has(each.getPosition()))
        .findAny()
        .orElse(null);
  }

  boolean isListed() {
    return !isKnown() && settlement() == null;
  }

  /** Returns whether the service must not be asked. */
  boolean hasAnswer() {
    return row.hasAnswer() || settlement() != null;
  }

  /** Like {@link #hasAnswer}, but an answer that was discarded counts, too. */
  boolean hasHadAnswer() {
    return hasAnswer() || row.getAnsweredCount() > 0;
  }

  /** Returns whether the state has made a twin of a settled request, and awaits its answer. */
  boolean awaitsSettlement() {
    return isKnown() && settlement() != null && !state.hasAny(row.getAnsweredList());
  }

  /** Returns what to deliver if it {@link #hasAnswer}; {@code null} if that was dropped. */
  @Nullable ByteString answer() {
    Settlement settlement = settlement();
    if (settlement != null) {
      return settlement.getAnswer();
    }
    return row.getIsDropped() ? null : row.getAnswer();
  }

  /** Returns whether no restore can make the state need this row again. */
  boolean isOver(long horizon) {
    boolean staysKnown =
        isFinal(row.getMadeList(), horizon)
            || (isKnown()
                && areBelow(row.getMadeList(), horizon)
                && areBelow(row.getImportedList(), horizon));
    return staysKnown && (!hasHadAnswer() || isFinal(row.getAnsweredList(), horizon));
  }

  /** Returns the settlement if no restore can undo it, or bring a twin back. */
  @Nullable Settlement finalSettlement(long horizon) {
    Settlement settlement = settlement();
    boolean isFinal =
        settlement != null
            && settlement.getPosition() < horizon
            && !isKnown()
            && areBelow(row.getMadeList(), horizon);
    return isFinal ? settlement : null;
  }

  private boolean isFinal(List<Long> positions, long horizon) {
    return positions.stream().anyMatch(at -> at < horizon && state.has(at));
  }

  private static boolean areBelow(List<Long> positions, long horizon) {
    return positions.stream().allMatch(at -> at < horizon);
  }
}
