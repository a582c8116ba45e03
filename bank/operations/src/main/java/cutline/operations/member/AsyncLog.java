package cutline.operations.member;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A log that never blocks. A separate thread writes the lines. If this thread can't keep up, lines
 * are dropped, and the log says how many.
 */
public final class AsyncLog implements AutoCloseable {

  private static final int CAPACITY = 8_192;

  private final AtomicLong dropped = new AtomicLong();
  private final Consumer<String> out;
  private final ThreadPoolExecutor writer;

  public static AsyncLog onStandardError() {
    return new AsyncLog(System.err::println);
  }

  public AsyncLog(Consumer<String> out) {
    this.out = out;
    this.writer =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(CAPACITY),
            Thread.ofPlatform().name("log").daemon().factory(),
            (_, _) -> dropped.incrementAndGet());
  }

  public void line(String line) {
    writer.execute(() -> write(line));
  }

  private void write(String line) {
    out.accept(line);
    long missing = dropped.getAndSet(0);
    if (missing > 0) {
      out.accept("(lines dropped: %,d)".formatted(missing));
    }
  }

  @Override
  public void close() {
    writer.shutdown();
    try {
      writer.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
