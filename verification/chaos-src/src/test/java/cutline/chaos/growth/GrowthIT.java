package cutline.chaos.growth;

import cutline.chaos.growth.Cluster.Store;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** To repeat a round that has failed, add {@code -Dcutline.seed=SEED -Dcutline.rounds=1}. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // JUnit starts the server.
class GrowthIT {

  private static final long SEED = Long.getLong("cutline.seed", 1);
  private static final Totals TOTALS = new Totals();
  private static PostgresCluster server;

  @TempDir private Path directory;

  @BeforeAll
  static void startServer() throws IOException {
    server = new PostgresCluster();
  }

  @AfterAll
  static void stopServer() throws IOException {
    server.close();
    TOTALS.print();
  }

  private void run(Store store, long seed, boolean isShort) throws Exception {
    boolean hasTls = seed % 2 != 0;
    System.out.printf("Seed %d, %s, %s TLS%n", seed, store, hasTls ? "with" : "without");
    Random random = Random.from(new SplittableRandom(seed));
    Drill drill = new Drill(new Cluster(directory, store, hasTls, server), random, TOTALS);
    if (isShort) {
      drill.runShort();
    } else {
      drill.runLong();
    }
    TOTALS.add("rounds, " + store, 1);
    TOTALS.add("rounds with TLS", hasTls ? 1 : 0);
  }

  /** One of the two rounds uses TLS. */
  @ParameterizedTest
  @EnumSource(names = {"DIRECTORY", "POSTGRESQL_WITH_STANDBY_NODES"})
  void aSystemGrowsUnderLoad(Store store) throws Exception {
    run(store, SEED + (store == Store.DIRECTORY ? 0 : 1), true);
  }

  static LongStream seeds() {
    return LongStream.range(SEED, SEED + Long.getLong("cutline.rounds", 9));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("endurance")
  void aSystemGrowsInRandomWays(long seed) throws Exception {
    List<Store> stores = List.of(Store.values());
    run(stores.get(Math.floorMod(seed, stores.size())), seed, false);
  }
}
