package cutline.tcp;

import io.netty.channel.Channel;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the expensive steps of TLS handshakes on one thread, so that strangers can't occupy the
 * threads that carry transfers. A connection has at most one waiting task, which is dropped when
 * the connection closes. The limit on connections therefore limits the queue, too.
 */
final class TlsTasks {

  /** The thread ends when it is idle, so there is nothing to close. */
  private final ThreadPoolExecutor thread =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("cutline-tls").daemon().factory());

  @SuppressWarnings("FutureReturnValueIgnored")
  Executor of(Channel channel) {
    return task -> {
      thread.execute(task);
      channel.closeFuture().addListener(closed -> thread.remove(task));
    };
  }
}
