package cutline.grader.traffic;

import java.util.Locale;

/**
 * The conditions under which the grader runs a bank. Each round runs the bank once, and can show
 * mistakes that the others hide.
 */
public enum Round {
  PAIR("two branches, undisturbed", 2, 500),
  UNDISTURBED("undisturbed", 4, 200),
  LATE("money arrives late", 4, 200),
  OVERTAKING("connections overtake each other", 3, 200),
  SEGMENTS("messages arrive joined or in parts", 3, 200),
  LOAD("load", 3, 20);

  /** Large balances lead to many different amounts, so that a sum shows which were added up. */
  private static final long SHARE = 1_000_000;

  public final String title;
  public final int branches;

  /** The longest time between two transfers of a branch, in milliseconds. */
  public final int interval;

  Round(String title, int branches, int interval) {
    this.title = title;
    this.branches = branches;
    this.interval = interval;
  }

  /** Whether {@code RetrieveSnapshot} waits for the markers. */
  public boolean isDisturbed() {
    return this != PAIR && this != UNDISTURBED;
  }

  /** Whether Cutline holds back the messages between branches. */
  public boolean holdsMoney() {
    return isDisturbed() && this != LOAD;
  }

  /** Returns the bank's total in dollars. As the handout promises, it divides evenly. */
  public long total() {
    return SHARE * branches;
  }

  /** Returns the round's name in JSON and on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
