package cutline.runtime.channel;

import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Events waiting for a process, in order of arrival. Any thread may post events, but only one
 * thread may take them. The mailbox needs no size limit of its own: each connection stops reading
 * while too many of its entries are waiting, and {@code CallAdmission.onArrival} or the bank's
 * {@code ControlConnection} limits the calls. A service's limit does so for its tasks.
 */
public final class Mailbox {

  /** The most calls, and the most entries, that share one step and its commit. */
  public static final int BATCH = 2_048;

  private final Queue<Mail> mail = new LinkedBlockingQueue<>();
  private final Heartbeats heartbeats;
  private volatile Runnable onPost = () -> {};
  private volatile boolean closed;

  public Mailbox(boolean offersHeartbeats) {
    heartbeats = new Heartbeats(offersHeartbeats);
  }

  /** Sets an action to run after each {@link #post}, on the thread that called {@code post}. */
  public void onPost(Runnable action) {
    onPost = action;
  }

  /** Returns the heartbeats of the connections that post here. They bypass the process's thread. */
  public Heartbeats heartbeats() {
    return heartbeats;
  }

  public void post(Mail item) {
    if (!closed) {
      mail.add(item);
      onPost.run();
    }
  }

  /**
   * Drops all waiting events, and ignores later ones. A closed mailbox means that the engine has
   * halted.
   */
  public void close() {
    closed = true;
    mail.clear();
  }

  public boolean isClosed() {
    return closed;
  }

  public boolean isEmpty() {
    return mail.isEmpty();
  }

  /**
   * Passes on the events that are waiting now, until the step has run enough calls. Other events
   * take little time. {@code mustYield} receives the number of calls so far.
   */
  public void drain(IntPredicate mustYield, Consumer<Mail> handler) {
    for (int left = mail.size(), calls = 0; left > 0 && !closed; left--) {
      Mail item = mail.poll();
      if (item == null) {
        return; // Another thread has just closed the mailbox.
      }
      handler.accept(item);
      if (item instanceof Mail.Call && (++calls == BATCH || mustYield.test(calls))) {
        return;
      }
    }
  }
}
