package cutline.runtime.channel;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Events waiting for a process, in order of arrival. Any thread may post events, but only one
 * thread may take them. The mailbox needs no size limit, because each connection stops reading
 * while too many of its entries are waiting.
 */
public final class Mailbox {

  /**
   * How many tasks, and how many entries, a process handles in one step. A higher number would
   * delay the commit.
   */
  public static final int BATCH = 256;

  private final Queue<Mail> mail = new LinkedBlockingQueue<>();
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

  /**
   * Removes and returns the next events, with up to {@link #BATCH} tasks. The others take little
   * time.
   */
  public List<Mail> drain() {
    List<Mail> batch = new ArrayList<>();
    for (int left = mail.size(), tasks = 0; left > 0 && tasks < BATCH; left--) {
      batch.add(mail.remove());
      tasks += batch.getLast() instanceof Mail.Task ? 1 : 0;
    }
    return batch;
  }
}
