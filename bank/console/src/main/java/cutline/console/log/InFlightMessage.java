package cutline.console.log;

import org.jspecify.annotations.Nullable;

/**
 * A transfer or a marker in flight. {@code sent} is the number of the event that sent the message.
 * A marker has the amount 0 and a {@code snapshot}.
 */
record InFlightMessage(
    String id, long sent, long sentAt, int epoch, long amount, @Nullable String snapshot) {

  public boolean isMoney() {
    return snapshot == null;
  }
}
