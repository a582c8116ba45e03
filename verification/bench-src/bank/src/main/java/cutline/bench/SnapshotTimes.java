package cutline.bench;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Measures how long a snapshot takes in idle, durable and fully loaded banks. */
final class SnapshotTimes {

  private static final int MAX_BRANCHES = 16;

  private SnapshotTimes() {}

  static void measure(Setting setting) throws Exception {
    for (int branches = 2; branches <= MAX_BRANCHES; branches *= 2) {
      String name = "snapshot.idle." + branches;
      if (setting.wants(name) || setting.wants("floor." + branches)) {
        withFloor(setting, name, branches);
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
