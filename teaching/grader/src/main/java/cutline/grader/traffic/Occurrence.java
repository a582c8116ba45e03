package cutline.grader.traffic;

/**
 * Something that happened on a connection between branches, and that the messages alone don't show.
 */
public record Occurrence(long at, Type type) {

  /** What happened. */
  public enum Type {
    /** A message arrived together with the next one, or with its start. */
    JOINED,
    SPLIT,
    /** A receiver finished with a connection seconds after its last bytes had arrived. */
    READ_LATE,
    /** A greeting, such as the sender's name, began to wait for a message. */
    GREETING_HELD,
    /** That greeting arrived together with a message. */
    GREETING_JOINED,
    /** That greeting waited in vain for a message to be joined with. */
    GREETING_ALONE,
    /** A marker caught up with money, and overtook it if it had another connection. */
    MARKER_CAUGHT_UP,
    /** A receiver answered with bytes that aren't a message. Its sender may wait for them. */
    ACKNOWLEDGED
  }
}
