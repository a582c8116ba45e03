package cutline.core;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.Link.Money;
import cutline.core.Network.Rebuild;
import cutline.core.Scenario.Channels;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks every {@link Law} in thousands of random systems and schedules. If a test fails, its
 * message names the seed. To run only this seed, use {@code -Dcutline.seed=SEED}.
 */
@Tag("repeated")
class RandomSchedulesTest {

  private static final long REPEAT = Integer.getInteger("cutline.repeat", 1);
  private static final @Nullable Long ONLY_SEED = Long.getLong("cutline.seed");

  private static long[] seeds(int count) {
    return ONLY_SEED == null
        ? LongStream.rangeClosed(1, count * REPEAT).toArray()
        : new long[] {ONLY_SEED};
  }

  @ParameterizedTest
  @EnumSource
  void everyLawHolds(Channels channels) {
    List<SnapshotResult<Integer, Money>> snapshots = new ArrayList<>();
    int runs = 0;
    int concurrent = 0;
    for (long seed : seeds(300)) {
      Network network = Network.random(channels, seed).run();
      snapshots.addAll(network.decided().values());
      runs++;
      concurrent += network.maxConcurrent() > 1 ? 1 : 0;
    }
    if (ONLY_SEED == null) {
      assertNotTrivial(snapshots);
      assertThat(concurrent).as("runs with several snapshots at once").isGreaterThan(runs / 2);
    }
  }

  /** Even a wrong algorithm would obey the laws if no money were in flight during snapshots. */
  private static void assertNotTrivial(List<SnapshotResult<Integer, Money>> snapshots) {
    long complete = snapshots.stream().filter(SnapshotResult::isComplete).count();
    long withMoneyInFlight =
        snapshots.stream()
            .filter(snapshot -> snapshot.isComplete() && !snapshot.channels().isEmpty())
            .count();
    assertThat(withMoneyInFlight)
        .as("of %d complete snapshots, those with money in flight", complete)
        .isGreaterThan(complete / 2);
    assertThat(snapshots.size() - complete).as("abandoned snapshots").isGreaterThan(complete / 20);
  }

  @ParameterizedTest
  @EnumSource
  void everyLawHoldsAtTheLimits(Channels channels) {
    List<SnapshotResult<Integer, Money>> snapshots = new ArrayList<>();
    for (long seed : seeds(300)) {
      snapshots.addAll(Network.randomBounded(channels, seed).run().decided().values());
    }
    if (ONLY_SEED == null) {
      assertLimitsWereReached(snapshots);
    }
  }

  private static void assertLimitsWereReached(List<SnapshotResult<Integer, Money>> snapshots) {
    assertThat(snapshots.stream().filter(SnapshotResult::isComplete).count())
        .as("complete snapshots")
        .isGreaterThan(snapshots.size() / 3);
    for (String limit : List.of("already recording", "has recorded", "numbers ahead")) {
      assertThat(snapshots.stream().map(SnapshotResult::reason).filter(Objects::nonNull))
          .as("reasons why snapshots were abandoned")
          .anySatisfy(reason -> assertThat(reason).contains(limit));
    }
  }

  @ParameterizedTest
  @EnumSource
  void sameSeedProducesTheSameTrace(Channels channels) {
    for (long seed : seeds(30)) {
      assertThat(Network.random(channels, seed).run().trace())
          .as("seed %d, channels %s", seed, channels)
          .isEqualTo(Network.random(channels, seed).run().trace());
    }
  }

  @ParameterizedTest
  @EnumSource
  void rebuiltMachinesBehaveTheSame(Channels channels) {
    for (long seed : seeds(30)) {
      List<List<String>> traces =
          Stream.of(Rebuild.values())
              .map(rebuild ->
                  Network.random(channels, seed, rebuild, EnumSet.noneOf(PlantedBug.class)))
              .map(network -> network.run().trace())
              .distinct()
              .toList();
      assertThat(traces)
          .as("traces of seed %d, channels %s, with and without restarts", seed, channels)
          .hasSize(1);
    }
  }
}
