package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Starts a new system on one slow processor, in virtual time. Each dial needs some of that
 * processor's time, and the running dials share it. A dial that times out has wasted its share.
 * Each process also stalls at random, which delays its hellos.
 */
class SlowHandshakesTest {

  private static final long TICK = Duration.ofMillis(250).toNanos();

  private final class Dial {
    final Runnable connect;
    final Transport.Dialer dialer;
    final long deadline;
    long work;

    Dial(Transport.Dialer dialer, long work, Runnable connect) {
      this.connect = connect;
      this.dialer = dialer;
      this.deadline = now + dialer.timeout().toNanos();
      this.work = work;
    }

    /** Returns whether this dial has ended. */
    boolean advance(long share) {
      work -= share;
      if (work <= 0) {
        connect.run();
      } else if (now >= deadline) {
        dialer.failed(DialFailure.of("no greeting"));
      }
      return work <= 0 || now >= deadline;
    }
  }

  private final List<Dial> running = new ArrayList<>();
  private long now;
  private int dials;

  /** Each pair needs three dials: two probes and a connection. */
  @ParameterizedTest
  @CsvSource({
    "10,   20,  4", // The whole system fits into the shortest timeout.
    "24,   20,  4", // A second for each peer is enough.
    "2,  8000, 14", // These take longer than that, whatever their size.
    "6,   600, 14",
    "18,  150, 14"
  })
  @Tag("repeated")
  void aSystemConnectsWithAFewDialsForEachPair(int processes, int millisPerDial, int dialsPerPair)
      throws Store.StoreException {
    for (long seed = 1; seed <= Integer.getInteger("cutline.repeat", 1); seed++) {
      connect(processes, Duration.ofMillis(millisPerDial).toNanos(), new Random(seed));
      int pairs = processes * (processes - 1) / 2;
      assertThat(dials).as("seed %d", seed).isBetween(3 * pairs, dialsPerPair * pairs);
    }
  }

  private void connect(int processes, long cost, Random random) throws Store.StoreException {
    running.clear();
    now = 0;
    dials = 0;
    MemoryNetwork network = new MemoryNetwork();
    String[] names = IntStream.range(0, processes).mapToObj(i -> "P" + i).toArray(String[]::new);
    Topology topology = World.complete(names);
    List<Engine<?, ?>> engines = new ArrayList<>();
    for (String name : names) {
      Transport slow =
          (peer, dialer) -> {
            dials++;
            long work = random.nextLong(cost / 2, cost * 3 / 2);
            running.add(new Dial(dialer, work, () -> network.transport(name).dial(peer, dialer)));
          };
      NodeConfig config = NodeConfig.of("bank", name, topology, random::nextLong);
      Purse purse = new Purse(0, Purse.Habit.KEEP, _ -> true);
      FragileStore store = new FragileStore().moved();
      engines.add(new Engine<>(config, purse, new PurseCodec(0), store, slow, new Told(), now));
      network.listen(name, Endpoint.of(engines.getLast()));
    }
    while (!engines.stream().allMatch(Engine::isVerified)) {
      assertThat(Duration.ofNanos(now)).isLessThan(Duration.ofMinutes(5));
      engines.stream().filter(_ -> random.nextInt(3) == 0).forEach(engine -> engine.step(now));
      now += TICK;
      long share = TICK / Math.max(1, running.size());
      running.removeIf(dial -> dial.advance(share));
    }
  }
}
