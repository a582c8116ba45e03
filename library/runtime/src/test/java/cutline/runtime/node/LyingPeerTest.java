package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.abort;
import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.entry;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static cutline.runtime.node.PlayedPeer.report;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.channel.Outbox;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Recorded;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A peer sends plausible entries at random, and must never break one of the engine's invariants.
 * Unlike a fuzzer's bytes, these entries often get as far as complete snapshots and restores.
 */
@Tag("repeated")
@Tag("long")
class LyingPeerTest {
  private static final int RUNS = 60 * Integer.getInteger("cutline.repeat", 1);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String ATTEMPT = "A.1.1";

  private final Random random = new Random(1);

  @ParameterizedTest
  @EnumSource
  void noInvariantBreaks(ChannelOrder order) throws Exception {
    NodeConfig config =
        NodeConfig.of("bank", "B", Topology.complete(List.of("A", "B"), order), () -> 1);
    long restores = 0;
    for (int run = 0; run < RUNS; run++) {
      NodeUnderTest b = new NodeUnderTest(config, new FragileStore()).step();
      PlayedPeer a = connect(b, 0);
      for (int step = 0; step < 200; step++) {
        a = a.isClosed() ? connect(b, 0) : a;
        switch (random.nextInt(20)) {
          case 0 -> b.pay("A", 1);
          case 1 -> b.initiate("snapshot " + step, TIMEOUT);
          case 2 -> b.restore("restore " + step, id(), TIMEOUT);
          case 3 -> a = connect(b, b.access().restoring().isPresent() ? 1 : 0);
          case 4 -> {
            a.close();
            b = b.restarted(config);
          }
          default -> a.says(lie(b, a));
        }
        b.soon();
      }
      assertThat(b.told.halts).isEmpty();
      restores += b.access().epoch();
    }
    assertThat(restores).isGreaterThan(RUNS / 2);
  }

  private PlayedPeer connect(NodeUnderTest b, int epochsAhead) {
    PlayedPeer a = PlayedPeer.dials(b, "A");
    Outbox outbox = b.outbox("A");
    Hello.Builder greeting =
        a.greeting()
            .setEpoch(b.access().epoch() + epochsAhead)
            .setEpochAttempt(ATTEMPT)
            .setSent(Integer.MAX_VALUE)
            .setReceived(random.nextLong(outbox.acknowledged(), outbox.last() + 2));
    return a.says(hello(greeting), acknowledgement(0));
  }

  private Frame lie(NodeUnderTest b, PlayedPeer a) throws Exception {
    SavedPeer known = SavedPeer.parseFrom(b.store.get("peer A"));
    long number = near(known.getReceived() + 1);
    Frame coins = coins(number, b.purse.capture().receivedFrom("A") + 1, 1);
    return switch (random.nextInt(10)) {
      case 0 -> coins;
      case 1 ->
          entry(
              coins.getEntry().toBuilder()
                  .addRecorded(
                      Recorded.newBuilder()
                          .setInitiator(random.nextInt(2))
                          .setIncarnation(id().incarnation())
                          .setNumber(id().number())));
      case 2 -> acknowledgement(near(b.outbox("A").last()));
      case 3 -> decision(number, id());
      case 4 -> report(number, id(), RestoreScene.local("B"));
      case 5 -> prepare(number, ATTEMPT, near(b.access().epoch() + 1), id());
      case 6 -> abort(number, ATTEMPT);
      case 7 -> vote(number, lastAttempt(a), "");
      default -> marker(number, id(), near(known.getMessagesReceived()));
    };
  }

  private static String lastAttempt(PlayedPeer a) {
    return a.entries().stream()
        .filter(Entry::hasRestorePrepare)
        .map(entry -> entry.getRestorePrepare().getAttempt())
        .reduce(ATTEMPT, (_, last) -> last);
  }

  private SnapshotId id() {
    return new SnapshotId(
        random.nextInt(3) == 0 ? "B" : "A", random.nextInt(1, 3), random.nextInt(1, 4));
  }

  private long near(long correct) {
    return random.nextInt(5) == 0 ? Math.max(0, correct + random.nextInt(-1, 3)) : correct;
  }
}
