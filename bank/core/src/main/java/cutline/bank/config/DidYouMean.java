package cutline.bank.config;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;

/** Suggests a correction for a mistyped command, key or name. */
public final class DidYouMean {

  private static final int MAX_TYPOS = 2;
  private static final int SHORT_WORD = 3;

  private DidYouMean() {}

  /**
   * Returns the known word that is closest to a mistyped word. Words of up to three characters may
   * contain one typo, and longer words may contain two. Case is ignored.
   */
  public static Optional<String> closest(String word, Collection<String> known) {
    int max = word.length() <= SHORT_WORD ? 1 : MAX_TYPOS;
    Optional<String> closest = Optional.empty();
    for (String candidate : known) {
      if (Math.abs(candidate.length() - word.length()) > max) {
        continue;
      }
      int typos = typos(word.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
      if (typos <= max && typos < candidate.length()) {
        max = typos - 1;
        closest = Optional.of(candidate);
      }
    }
    return closest;
  }

  /** Returns the optimal string alignment distance between two words. */
  private static int typos(String a, String b) {
    int[][] typos = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          typos[i][j] = i + j;
          continue;
        }
        int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        typos[i][j] =
            Math.min(typos[i - 1][j - 1] + change, 1 + Math.min(typos[i - 1][j], typos[i][j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          typos[i][j] = Math.min(typos[i][j], typos[i - 2][j - 2] + 1);
        }
      }
    }
    return typos[a.length()][b.length()];
  }
}
