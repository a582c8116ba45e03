package cutline.grader.judge;

import cutline.grader.traffic.Round;
import java.util.Locale;

/**
 * What a bank gets points for. Each {@link Mistake} counts against one property, however many
 * rounds show it.
 */
public enum Property {
  COMPLETION("snapshots run to completion", 1, Round.UNDISTURBED),
  CHANNELS("channels are recorded", 3, Round.LATE),
  MARKERS("markers are right", 2, Round.OVERTAKING),
  FRAMING("messages are framed", 1, Round.SEGMENTS),
  CONSERVATION("money is conserved under load", 2, Round.LOAD),
  OUTPUT("the output is right", 1, Round.LATE);

  public final String title;
  public final int points;

  /** The round whose evidence the property needs in order to pass. */
  final Round round;

  Property(String title, int points, Round round) {
    this.title = title;
    this.points = points;
    this.round = round;
  }

  /** Returns the property's name in JSON and CSV. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
