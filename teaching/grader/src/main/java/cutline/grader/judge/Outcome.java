package cutline.grader.judge;

import java.util.Locale;

/** The result for a property, or for all of them together. */
public enum Outcome {
  PASSED,
  FAILED,
  /** There is too little evidence for either of the other outcomes. */
  NOT_JUDGED;

  /** Returns the outcome's name in JSON and CSV. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
