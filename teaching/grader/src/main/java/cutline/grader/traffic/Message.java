package cutline.grader.traffic;

import cutline.grader.traffic.BankMessage.Kind;

/**
 * A message from one program to another.
 *
 * @param number the message's position among all messages that were sent, from 1
 * @param connection identifies the TCP connection that carried it
 */
public record Message(int number, Route route, int connection, BankMessage content) {

  public String from() {
    return route.from();
  }

  public String to() {
    return route.to();
  }

  public Kind kind() {
    return content.kind();
  }

  /** Returns the amount in dollars, or the snapshot's id. */
  public long value() {
    return content.value();
  }

  public boolean isMoney() {
    return kind() == Kind.TRANSFER;
  }

  /** Whether the message has this kind, and belongs to this snapshot. */
  public boolean isOf(Kind wanted, long snapshot) {
    return kind() == wanted && value() == snapshot;
  }
}
