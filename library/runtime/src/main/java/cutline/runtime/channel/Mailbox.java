package cutline.runtime.channel;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * Events waiting for a process, in order of arrival. Any thread may post events, but only one
 * thread may take them. The mailbox needs no size limit of its own: each connection stops reading
 * while too many of its entries are waiting, and {@code CallAdmission.onArrival} or the bank's
 * {@code ControlConnection} limits the calls. A service's limit does so for its tasks.
 */
public final class Mailbox {

  private final BlockingQueue<Mail> mail = new LinkedBlockingQueue<>();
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
   * Passes on the events that are waiting now. {@code preview} sees all of them before {@code
   * handler} gets the first.
   */
  public void drain(Consumer<Mail> preview, Consumer<Mail> handler) {
    Queue<Mail> taken = new ArrayDeque<>();
    mail.drainTo(taken);
    taken.forEach(preview);
    while (!closed && !taken.isEmpty()) {
      handler.accept(taken.remove());
    }
  }
}
