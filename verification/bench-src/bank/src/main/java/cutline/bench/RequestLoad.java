package cutline.bench;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Recorder;

/**
 * Sends orders to a {@link Shop} in this JVM, and measures it. Both sides of {@link
 * RequestComparison} run this class.
 */
public final class RequestLoad {

  /** Takes orders, each with a key that makes it safe to repeat. */
  public interface Shop {

    /** Counts an order for an account, calls {@link #charge}, and returns its receipt. */
    String order(String key, int account) throws Exception;

    /** Returns the sum of all accounts' orders. */
    long orders() throws Exception;

    /** Carries out a command that only this shop has, and returns a number. */
    default long obey(String command) throws Exception {
      throw new IllegalArgumentException("unknown command: " + command);
    }
  }

  public static final int ACCOUNTS = 10_000;

  private static final int CLIENTS = 64;
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final LongAdder CHARGES = new LongAdder();

  private final Shop shop;
  private final Recorder delays = new Recorder(2);
  private final long earlierOrders;
  private long orders;

  public RequestLoad(Shop shop) throws Exception {
    this.shop = shop;
    earlierOrders = shop.orders();
  }

  /** The outside call. It answers at once, so that we measure only what surrounds it. */
  public static String charge() {
    CHARGES.increment();
    return "receipt " + ThreadLocalRandom.current().nextInt(1_000_000);
  }

  /** Answers each command on standard input with a number. Times are in nanoseconds. */
  public void serve() throws Exception {
    for (String command = IO.readln(); command != null; command = IO.readln()) {
      long answer =
          switch (command) {
            case "many" -> rate(CLIENTS);
            case "one" -> rate(1);
            case "delay" -> delays.getIntervalHistogram().getValueAtPercentile(50);
            case "check" -> check();
            default -> shop.obey(command);
          };
      IO.println(answer);
    }
  }

  private long rate(int clients) throws Exception {
    delays.reset();
    long start = System.nanoTime();
    Customers customers =
        new Customers(
            clients,
            _ -> {
              String key = UUID.randomUUID().toString();
              long sent = System.nanoTime();
              var _ = shop.order(key, ThreadLocalRandom.current().nextInt(ACCOUNTS));
              delays.recordValue(System.nanoTime() - sent);
            });
    try (customers) {
      Thread.sleep(ROUND);
    }
    orders += customers.done();
    return Math.round(customers.done() * 1e9 / (System.nanoTime() - start));
  }

  /** Returns the number of orders so far, after checking that each has taken effect once. */
  private long check() throws Exception {
    String key = UUID.randomUUID().toString();
    orders++;
    if (!shop.order(key, 0).equals(shop.order(key, 0))
        || shop.orders() - earlierOrders != orders
        || CHARGES.sum() != orders) {
      throw new IllegalStateException(
          "%d orders were placed, but %d were counted and %s charged, or a repeat got a new receipt"
              .formatted(orders, shop.orders() - earlierOrders, CHARGES));
    }
    return orders;
  }
}
