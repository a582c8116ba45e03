package cutline.bench;

import cutline.bank.client.Client;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Measures the time from when a transfer is due until its receiver has saved it. Transfers are due
 * at a steady rate even if earlier transfers are late, which avoids coordinated omission.
 */
final class SteadyTransfers {

  private static final String NAME = "transfer.steady";

  private static final long INTERVAL = Duration.ofMillis(2).toNanos();

  private static final Duration ARRIVAL_TIMEOUT = Duration.ofMinutes(1);

  private SteadyTransfers() {}

  static void measure(Setting setting) throws Exception {
    int measured = (int) (setting.each().toNanos() / INTERVAL);
    int warmUp = measured / 2;
    Histogram nanos = new SynchronizedHistogram(3);
    CountDownLatch missing = new CountDownLatch(2 * (warmUp + measured));
    long cpu = 0;
    AtomicLong origin = new AtomicLong();
    // Each transfer's amount is also its number, which determines when the transfer was due.
    LongConsumer received =
        amount -> {
          if (amount > warmUp) {
            nanos.recordValue(System.nanoTime() - origin.get() - amount * INTERVAL);
          }
          missing.countDown();
        };
    try (EmbeddedBank bank =
        new EmbeddedBank(setting.protocol(), 2, setting.directory(), received)) {
      Client a = bank.branches.get(0);
      Client b = bank.branches.get(1);
      long start = System.nanoTime();
      origin.set(start);
      for (long amount = 1; amount <= warmUp + measured; amount++) {
        Thread.sleep(Duration.ofNanos(Math.max(0, start + amount * INTERVAL - System.nanoTime())));
        var _ = a.transfer(b.id(), amount);
        var _ = b.transfer(a.id(), amount);
        if (amount == warmUp) {
          cpu = cpuNanos();
        }
      }
      if (!missing.await(ARRIVAL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("a transfer did not arrive within " + ARRIVAL_TIMEOUT);
      }
      cpu = cpuNanos() - cpu;
    }
    setting.figures().printPercentiles(NAME, nanos);
    setting.figures().print(NAME + ".cpu", cpu / 2e3 / measured, "us", 2L * measured);
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }
}
