package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static cutline.runtime.node.PlayedPeer.report;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.node.Purse.State;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.LocalSnapshot;
import cutline.runtime.wire.Report;
import cutline.runtime.wire.RestoreVote;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/**
 * Connects engine A to the peers B and C, which the test plays, and completes a snapshot that tests
 * can restore.
 */
abstract class RestoreScene {

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A snapshot initiated by A, with 1,000 coins in A's purse and 5 coins in flight from C to A. */
  static final SnapshotId FIRST = new SnapshotId("A", 1, 1);

  static final String ATTEMPT = "A.1.1.0000000000000001";
  static final String OF_B = "B.1.1";
  static final String IN_PROGRESS = "a restore of snapshot A.1.1 is in progress";

  final NodeUnderTest a = NodeUnderTest.named("A");
  PlayedPeer b = PlayedPeer.connected(a, "B");
  PlayedPeer c = PlayedPeer.connected(a, "C");

  /**
   * Completes the snapshot {@link #FIRST}. After this, the next entry from B has number 3, and the
   * next entry from C has number 4.
   */
  RestoreScene() {
    a.initiate("first", TIMEOUT);
    b.says(marker(1, FIRST, 0), report(2, FIRST, local("A", "C")));
    c.says(coins(1, 1, 5), marker(2, FIRST, 1), report(3, FIRST, local("A", "B")));
    assertThat(a.told.decisions.getFirst().decided().snapshot().isComplete()).isTrue();
    assertThat(balance()).isEqualTo(1_005);
  }

  static Report local(String... from) {
    State state = new State(7, new TreeMap<>(), new TreeMap<>());
    LocalSnapshot.Builder local =
        LocalSnapshot.newBuilder()
            .setState(ByteString.copyFrom(new PurseCodec(0).encodeState(state)));
    for (String sender : from) {
      local.addChannels(ChannelState.newBuilder().setFrom(sender));
    }
    return Report.newBuilder().setLocal(local).build();
  }

  long balance() {
    return a.purse.capture().balance();
  }

  static List<RestoreVote> votes(PlayedPeer peer) {
    return peer.entries().stream()
        .filter(Entry::hasRestoreVote)
        .map(Entry::getRestoreVote)
        .toList();
  }

  static boolean heardAbort(PlayedPeer peer) {
    return peer.entries().stream().anyMatch(Entry::hasRestoreAbort);
  }

  static long aborts(PlayedPeer peer) {
    return peer.entries().stream().filter(Entry::hasRestoreAbort).count();
  }

  static Frame helloOf(PlayedPeer peer, long epoch, String attempt) {
    return hello(peer.greeting().setEpoch(epoch).setEpochAttempt(attempt));
  }

  void restoreFirst() {
    assertThat(a.restore("back", FIRST, TIMEOUT)).isEmpty();
    b.says(vote(3, ATTEMPT, ""));
    c.says(vote(4, ATTEMPT, ""));
  }

  /** Lets B start a restore of {@link #FIRST}, and checks that A votes for the restore. */
  void prepared() {
    b.says(prepare(3, OF_B, 1, FIRST));
    assertThat(votes(b)).containsExactly(RestoreVote.newBuilder().setAttempt(OF_B).build());
  }
}
