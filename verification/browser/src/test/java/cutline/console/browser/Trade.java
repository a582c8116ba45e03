package cutline.console.browser;

import cutline.console.log.WatchedLog;
import cutline.core.ChannelOrder;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Simulates a bank's traffic by adding random transfers to a log until {@link #close} is called.
 */
final class Trade implements AutoCloseable {

  /** The time between two bursts of transfers, in nanoseconds. */
  private static final long TURN = 20_000_000;

  private record InFlight(int from, int to, String message, long amount, long dueAt) {}

  private final Collector collector;
  private final List<String> names;
  private final long[] balances;
  private final int perSecond;
  private final long delay;
  private final Random random = new Random(7);
  private final Deque<InFlight> inFlight = new ArrayDeque<>();
  private final long start = System.nanoTime();
  private final Thread thread;
  private long number;
  private volatile boolean stopped;

  /**
   * @param perSecond the number of transfers per second that all branches make together
   * @param delay how long each transfer takes, in microseconds
   */
  Trade(WatchedLog log, long each, int perSecond, long delay) {
    this.collector = new Collector(log.shape().processes(), ChannelOrder.FIFO, 100_000, log::add);
    this.names = log.shape().processes().names();
    this.balances = new long[names.size()];
    java.util.Arrays.fill(balances, each);
    this.perSecond = perSecond;
    this.delay = delay;
    this.thread = Thread.ofPlatform().name("trade").start(this::run);
  }

  private void run() {
    double owed = 0;
    for (long turn = start; !stopped; turn += TURN) {
      long wait = turn - System.nanoTime();
      if (wait > 0) {
        LockSupport.parkNanos(wait);
      }
      owed += perSecond * (TURN / 1e9);
      for (; owed >= 1; owed--) {
        send();
      }
      long now = now();
      while (!inFlight.isEmpty() && inFlight.peek().dueAt() <= now) {
        receive(inFlight.remove());
      }
    }
  }

  private void send() {
    int from = random.nextInt(names.size());
    int to = (from + 1 + random.nextInt(names.size() - 1)) % names.size();
    long amount = 1L + random.nextInt(20);
    if (balances[from] < amount) {
      return;
    }
    balances[from] -= amount;
    number++;
    String message = "0." + number;
    observe(from, new EventDetails.Send(names.get(to), message, amount, balances[from]));
    inFlight.add(new InFlight(from, to, message, amount, now() + delay));
  }

  private void receive(InFlight money) {
    balances[money.to()] += money.amount();
    observe(
        money.to(),
        new EventDetails.Receive(
            names.get(money.from()),
            money.message(),
            money.amount(),
            balances[money.to()],
            List.of()));
  }

  private void observe(int process, EventDetails details) {
    collector.take(new LocalEvent(names.get(process), now(), details));
  }

  private long now() {
    return (System.nanoTime() - start) / 1_000;
  }

  @Override
  public void close() {
    stopped = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
