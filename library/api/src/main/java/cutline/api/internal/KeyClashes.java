package cutline.api.internal;

import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.wire.SavedRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Each node has its own keys, so an heir may inherit one that it already knows. That is harmless
 * only if both have given the same reply to the same message. Otherwise, a client could get
 * another's reply, or an answer could be missing.
 *
 * <p>Neither node's keys need fit into the heap. A Bloom filter of the leaving node's keys leaves
 * only a few of the heir's, and those are then compared exactly.
 */
final class KeyClashes {

  /** The filter takes up to 16 MB, and passes 1% of the heir's keys if it has ten million. */
  private static final int FILTER_BITS = 1 << 27;

  private static final int FILTER_HASHES = 3;
  private static final long MAX_CANDIDATE_BYTES = Runtime.getRuntime().maxMemory() / 16;
  private static final int CANDIDATE_OVERHEAD = 300;

  private final String leaving;
  private final EntrySource theirs;
  private final String heir;
  private final Map<String, SavedRequest> candidates = new HashMap<>();
  private long candidateBytes;

  private KeyClashes(String leaving, EntrySource theirs, String heir) {
    this.leaving = leaving;
    this.theirs = theirs;
    this.heir = heir;
  }

  /**
   * @throws IllegalArgumentException if the two have a key in common, with different outcomes
   * @throws UncheckedIOException if their replies are unavailable
   */
  static void requireNone(String leaving, EntrySource theirs, String heir, EntrySource own) {
    BitSet filter = new BitSet();
    forEachKey(theirs, (key, _) -> bits(key).forEach(filter::set));
    if (!filter.isEmpty()) {
      KeyClashes clashes = new KeyClashes(leaving, theirs, heir);
      forEachKey(
          own,
          (key, saved) -> {
            if (bits(key).allMatch(filter::get)) {
              clashes.add(key, saved);
            }
          });
      clashes.compare();
    }
  }

  private static IntStream bits(String key) {
    return new SplittableRandom(key.hashCode()).ints(FILTER_HASHES, 0, FILTER_BITS);
  }

  private void add(String key, SavedRequest saved) {
    candidates.put(key, saved);
    candidateBytes += CANDIDATE_OVERHEAD + key.length() + saved.getSerializedSize();
    if (candidateBytes > MAX_CANDIDATE_BYTES) {
      compare();
    }
  }

  private void compare() {
    if (candidates.isEmpty()) {
      return;
    }
    forEachKey(
        theirs,
        (key, inherited) -> {
          SavedRequest other = candidates.get(key);
          if (other != null && !isSameOutcome(other, inherited)) {
            throw new IllegalArgumentException(
                ("%s and %s both have the request '%s': choose another heir, or leave its reply out"
                        + " with withoutRepliesBefore, in a snapshot in which it has one")
                    .formatted(leaving, heir, Untrusted.line(key.strip())));
          }
        });
    candidates.clear();
    candidateBytes = 0;
  }

  private static boolean isSameOutcome(SavedRequest one, SavedRequest other) {
    return one.getEndedAt() != 0
        && other.getEndedAt() != 0
        && one.getHash().equals(other.getHash())
        && one.getMessage().equals(other.getMessage());
  }

  /** Passes on the requests and replies, each under its service, if any, a space and its key. */
  private static void forEachKey(EntrySource source, BiConsumer<String, SavedRequest> visitor) {
    try {
      source.forEach(entry -> {
        String map = entry.getKey().split(" ", 2)[0];
        if (SavedRequests.isUnanswered(map) || map.equals(ReservedMaps.REPLIES)) {
          int start =
              map.startsWith(ReservedMaps.SERVICE) ? ReservedMaps.SERVICE.length() : map.length();
          visitor.accept(entry.getKey().substring(start), SavedRequests.parse(entry.getValue()));
        }
      });
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
