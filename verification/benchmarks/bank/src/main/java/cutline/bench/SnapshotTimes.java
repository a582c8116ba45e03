package cutline.bench;

import cutline.bank.domain.Bank;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Measures how long a snapshot takes in idle, durable and fully loaded banks. */
final class SnapshotTimes {

  /** Larger banks run in four processes, and have no floor. */
  private static final int MAX_PROCESSES = 16;

  private SnapshotTimes() {}

  static void measure(Setting setting) throws Exception {
    for (int branches = 2; branches <= Bank.MAX_MEMBERS; branches *= 2) {
      String name = "snapshot.idle." + branches;
      if (branches <= MAX_PROCESSES
          && (setting.wants(name) || setting.wants("floor." + branches))) {
        withFloor(setting, name, branches);
      } else if (setting.wants(name)) {
        try (MeasuredBank bank =
            new MeasuredBank(setting, branches, 4, null, 1, MeasuredBank.IDLE)) {
          // The branches in a process warm up the same code.
          Latency.warmUp(setting.warmUp() * 4 / branches, bank::snapshot);
          var _ = Latency.measure(setting, new Latency(name, bank::snapshot));
        }
      }
    }
    alone(setting, "snapshot.durable.4", setting.directory(), false);
    alone(setting, "snapshot.loaded.4", null, true);
  }

  private static void withFloor(Setting setting, String name, int branches) throws Exception {
    try (Floor floor = new Floor(branches);
        MeasuredBank bank = new MeasuredBank(setting, branches, null, MeasuredBank.IDLE)) {
      Latency.warmUp(setting.warmUp(), bank::snapshot);
      Latency.warmUp(setting.warmUp(), floor::round);
      Latency.compare(
          setting,
          new Latency(name, bank::snapshot),
          new Latency("floor." + branches, floor::round));
    }
  }

  private static void alone(
      Setting setting, String name, @Nullable Path directory, boolean isLoaded) throws Exception {
    if (setting.wants(name)) {
      try (MeasuredBank bank = new MeasuredBank(setting, 4, directory, MeasuredBank.FULL_LOAD)) {
        bank.warmUp(isLoaded);
        var _ = Latency.measure(setting, new Latency(name, bank::snapshot));
      }
    }
  }
}
