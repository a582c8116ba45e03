package cutline.bench;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Measures a snapshot's time, messages and memory in idle banks of growing size. */
final class Growth {

  static final List<Integer> SIZES = List.of(2, 4, 8, 16, 32, 64, 128);

  /** Longer than any acknowledgement is delayed. */
  private static final Duration QUIET_TIME = Duration.ofMillis(300);

  private Growth() {}

  static void measure(Setting setting) throws Exception {
    try (EmbeddedBank bank = new EmbeddedBank(setting.protocol(), 4, null)) {
      Latency.warmUp(setting.warmUp(), bank::snapshot);
    }
    for (int size : SIZES) {
      if (setting.wants("growth." + size)) {
        try (EmbeddedBank bank = new EmbeddedBank(setting.protocol(), size, null)) {
          Latency.warmUp(20 + 4 * setting.warmUp() / (size * size), bank::snapshot);
          measure(setting, "growth." + size, bank);
        }
      }
    }
  }

  private static void measure(Setting setting, String name, EmbeddedBank bank) throws Exception {
    var _ = Latency.measure(setting, new Latency(name, bank::snapshot));
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    awaitQuiet(bank);
    setting.figures().print(name + ".messages", increase(bank, bank.frames.count::sum), "count");
    setting
        .figures()
        .print(name + ".memory", increase(bank, threads::getTotalThreadAllocatedBytes), "bytes");
  }

  /** Returns how much a single snapshot adds to a counter, including its last acknowledgements. */
  private static Rounds increase(EmbeddedBank bank, LongSupplier counter) throws Exception {
    return Rounds.of(
        3,
        () -> {
          double before = (double) counter.getAsLong();
          var _ = bank.snapshot();
          awaitQuiet(bank);
          return (double) counter.getAsLong() - before;
        });
  }

  private static void awaitQuiet(EmbeddedBank bank) throws InterruptedException {
    for (long seen = -1; seen != bank.frames.count.sum(); Thread.sleep(QUIET_TIME)) {
      seen = bank.frames.count.sum();
    }
  }
}
