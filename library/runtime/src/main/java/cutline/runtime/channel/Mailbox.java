package cutline.runtime.channel;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Events waiting for a process, in order of arrival. Any thread may post events, but only one
 * thread may take them. The mailbox needs no size limit, because each connection stops reading
 * while too many of its entries are waiting.
 */
public final class Mailbox {

  /**
   * How many events, and how many entries, a process handles in one step. A higher number would
   * delay the commit.
   */
  public static final int BATCH = 256;

  private final BlockingQueue<Mail> mail = new LinkedBlockingQueue<>();
  private volatile Runnable onPost = () -> {};
  private volatile boolean closed;

  /** Sets an action to run after each {@link #post}, on the thread that called {@code post}. */
  public void onPost(Runnable action) {
    onPost = action;
  }

  public void post(Mail item) {
    if (!closed) {
      mail.add(item);
      onPost.run();
    }
  }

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

  /** Removes and returns up to {@link #BATCH} events. */
  public List<Mail> drain() {
    List<Mail> batch = new ArrayList<>();
    mail.drainTo(batch, BATCH);
    return batch;
  }
}
