package cutline.runtime.journal;

import java.util.List;

/**
 * A part of a list that may be larger than the heap. The first page starts at 0. A page can be
 * empty although more follow.
 *
 * @param next where the next page starts; {@link #END} after the last
 */
public record Page<T>(List<T> items, long next) {

  /** The {@link #next} of the last page. */
  public static final long END = Long.MAX_VALUE;
}
