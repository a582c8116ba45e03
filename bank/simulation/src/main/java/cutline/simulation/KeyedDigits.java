package cutline.simulation;

import cutline.runtime.Sender;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The keyed state of a simulated branch. It spells the {@link TracedState#version} in base 4, with
 * one entry for each digit other than zero. So entries are added, changed and removed, some often
 * and some rarely, and no two versions have the same entries.
 */
final class KeyedDigits {

  static final String NAME = "digits";

  private static final int BASE = 4;

  /** The runtime treats a new value differently if it is as long as the old one. */
  private static final List<String> WORDS = List.of("zero", "one", "two", "three");

  private KeyedDigits() {}

  /** Returns the entries that a process must have in this state. */
  static Map<String, String> of(TracedState state) {
    Map<String, String> digits = new TreeMap<>();
    for (int place = 0, rest = state.version; rest > 0; place++, rest /= BASE) {
      if (rest % BASE > 0) {
        digits.put(Integer.toString(place), WORDS.get(rest % BASE));
      }
    }
    return digits;
  }

  /** Checks that a process's entries are those of its current state. */
  static void check(Oracle oracle, int process, Sender<?> sender) {
    Map<String, String> actual = sender.keyedState(NAME, String.class);
    Map<String, String> expected = of(oracle.current(process));
    if (!actual.equals(expected)) {
      throw Law.KEYED_STATE_EXACT.broken(
          "%s has the keyed state %s instead of %s", oracle.name(process), actual, expected);
    }
  }

  /** Gives a process a new version, and changes the entries that differ. */
  static void advance(Oracle oracle, int process, Sender<?> sender) {
    Map<String, String> entries = sender.keyedState(NAME, String.class);
    int from = oracle.current(process).version;
    int to = oracle.noted(process).version;
    for (int place = 0; from != to; place++, from /= BASE, to /= BASE) {
      if (to % BASE == 0) {
        entries.remove(Integer.toString(place));
      } else if (to % BASE != from % BASE) {
        entries.put(Integer.toString(place), WORDS.get(to % BASE));
      }
    }
  }
}
