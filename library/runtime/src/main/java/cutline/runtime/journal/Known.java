package cutline.runtime.journal;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/** The positions of the journal that one state knows. */
final class Known {

  /** The positions at which a known range starts, and after which it has ended, alternately. */
  private final long[] bounds;

  /**
   * Follows a state's history back to the beginning.
   *
   * @param branches the first position of each branch, with the last one that its snapshot knew
   * @param tip the last position that the state knows; 0 if it knows none
   */
  Known(NavigableMap<Long, Long> branches, long tip) {
    NavigableSet<Long> all = new TreeSet<>();
    for (long last = tip; last > 0; ) {
      var branch = Objects.requireNonNull(branches.floorEntry(last));
      if (!all.remove(last + 1)) { // Two ranges that touch are one.
        all.add(last + 1);
      }
      all.add(branch.getKey());
      last = branch.getValue();
    }
    bounds = all.stream().mapToLong(Long::longValue).toArray();
  }

  boolean has(long position) {
    return boundsUpTo(position) % 2 == 1;
  }

  boolean hasAny(List<Long> positions) {
    return positions.stream().anyMatch(this::has);
  }

  /** Returns the first known position from this one on; {@code Long.MAX_VALUE} if there is none. */
  long nextKnown(long position) {
    return has(position) ? position : nextBound(position);
  }

  /** Like {@link #nextKnown}, for the unknown positions. */
  long nextUnknown(long position) {
    return has(position) ? nextBound(position) : position;
  }

  private long nextBound(long position) {
    return bound(boundsUpTo(position));
  }

  /** Returns the first position that only one of two states knows. */
  long firstDifference(Known other) {
    int index = Arrays.mismatch(bounds, other.bounds);
    return index < 0 ? Long.MAX_VALUE : Math.min(bound(index), other.bound(index));
  }

  private int boundsUpTo(long position) {
    int index = Arrays.binarySearch(bounds, position);
    return index < 0 ? -index - 1 : index + 1;
  }

  private long bound(int index) {
    return index < bounds.length ? bounds[index] : Long.MAX_VALUE;
  }
}
