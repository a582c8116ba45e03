package cutline.grader.traffic;

/**
 * The moment at which the proxy read a message from its sender, or wrote it to its receiver. The
 * receiver may handle it much later.
 */
public record Event(long at, Message message, boolean isArrival) {

  /** Returns the program that sent or received the message. */
  public String program() {
    return isArrival ? message.to() : message.from();
  }

  /** Returns the program at the other end. */
  public String peer() {
    return isArrival ? message.from() : message.to();
  }
}
