package cutline.runtime.application;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * The sending end of a process's channel to itself. {@link Deliveries} takes the messages from
 * here, and stores, records and delivers them like any others that have to wait.
 */
final class OwnChannel {

  /** The messages that haven't been taken. The first {@link #kept} can no longer be undone. */
  private final List<ByteString> sent = new ArrayList<>();

  private int kept;
  private int backlog;
  private long backlogBytes;

  void send(ByteString message) {
    sent.add(message);
    count(message, 1);
  }

  void keep() {
    kept = sent.size();
  }

  void undo() {
    while (sent.size() > kept) {
      count(sent.removeLast(), -1);
    }
  }

  /** Removes and returns the messages that have been kept. */
  List<ByteString> take() {
    List<ByteString> taken = List.copyOf(sent.subList(0, kept));
    sent.subList(0, kept).clear();
    kept = 0;
    taken.forEach(message -> count(message, -1));
    return taken;
  }

  /**
   * Accounts for a message that has begun (1) or ended (-1) to wait, here or at the receiving end.
   */
  void count(ByteString message, int change) {
    backlog += change;
    backlogBytes += (long) change * message.size();
  }

  int backlog() {
    return backlog;
  }

  long backlogBytes() {
    return backlogBytes;
  }
}
