package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.LocalSnapshot;
import cutline.runtime.wire.Report;
import java.time.Duration;
import java.util.TreeMap;

abstract class SnapshotScene {

  static final Duration TIMEOUT = Duration.ofSeconds(30);
  static final SnapshotId FIRST = new SnapshotId("A", 1, 1);
  static final SnapshotId OF_B = new SnapshotId("B", 1, 1);

  final NodeUnderTest a = NodeUnderTest.named("A");

  static ByteString state(long balance) {
    State state = new State(balance, new TreeMap<>(), new TreeMap<>());
    return ByteString.copyFrom(new PurseCodec(0).encodeState(state));
  }

  static Report local(long balance, String... from) {
    LocalSnapshot.Builder local = LocalSnapshot.newBuilder().setState(state(balance));
    for (String sender : from) {
      local.addChannels(ChannelState.newBuilder().setFrom(sender));
    }
    return Report.newBuilder().setLocal(local).build();
  }

  static Report failed(String reason) {
    return Report.newBuilder().setFailed(reason).build();
  }

  SnapshotResult<State, Coins> onlyDecision() {
    assertThat(a.told.decisions).hasSize(1);
    return a.told.decisions.getFirst().decided().snapshot();
  }

  static Decision decisionHeard(PlayedPeer peer) {
    return peer.entries().stream()
        .filter(Entry::hasDecision)
        .map(Entry::getDecision)
        .findFirst()
        .orElseThrow();
  }
}
