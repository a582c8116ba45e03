package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.marker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.SnapshotId;
import cutline.runtime.Sender;
import cutline.runtime.listener.OpenSnapshot;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.node.Purse.Coins;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeersTest {

  private final NodeUnderTest a = NodeUnderTest.named("A");

  private PeerStatus b() {
    return a.access().peers().getFirst();
  }

  private static PeerStatus peer(String name, boolean isConnected, boolean isMet) {
    return new PeerStatus(name, isConnected, isMet, 0, 0, 0);
  }

  @Test
  void aPeerIsMetOnceBothSidesAgreeOnAConnection() {
    assertThat(a.access().peers())
        .containsExactly(peer("B", false, false), peer("C", false, false));
    PlayedPeer peer = PlayedPeer.accepts(a, "B");
    assertThat(b()).isEqualTo(peer("B", false, false));
    peer.says(peer.hello());
    assertThat(b()).isEqualTo(peer("B", true, true));
    peer.close();
    a.step();
    assertThat(b()).isEqualTo(peer("B", false, true));
    assertThat(a.told.connections).containsExactly("B is there", "B has gone");
  }

  @Test
  void aPeerMetOnceCountsAsMetAfterARestart() {
    PlayedPeer.connected(a, "B");
    NodeUnderTest again = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(again.access().peers().getFirst()).isEqualTo(peer("B", false, true));
  }

  @Test
  void aPeerThatBreaksTheRulesIsDisconnected() {
    PlayedPeer peer = PlayedPeer.connected(a, "B");
    peer.says(coins(7, 1, 5));
    assertThat(b().isConnected()).isFalse();
    assertThat(a.told.connections).containsExactly("B is there", "B has gone");
  }

  @Test
  void aReconnectedPeerStaysConnected() {
    NodeUnderTest under = NodeUnderTest.named("B");
    PlayedPeer first = PlayedPeer.connected(under, "A");
    PlayedPeer second = PlayedPeer.dials(under, "A");
    second.says(second.hello());
    assertThat(first.isClosed()).isFalse();
    second.says(PlayedPeer.acknowledgement(0));
    assertThat(first.isClosed()).isTrue();
    assertThat(second.isClosed()).isFalse();
    assertThat(under.told.connections).containsExactly("A is there");
  }

  @Test
  void theSenderKnowsWhichPeersAreConnected() {
    PlayedPeer.connected(a, "B");
    Sender<Coins> sender = a.access();
    assertThat(List.of("A", "B", "C", "X").stream().map(sender::isConnected))
        .containsExactly(false, true, false, false);
  }

  @Test
  void unacknowledgedMessagesCanBeListed() {
    PlayedPeer peer = PlayedPeer.connected(a, "B");
    a.pay("B", 5);
    a.initiate("s", Duration.ofSeconds(1));
    a.pay("B", 7);
    assertThat(a.access().unacknowledgedMessages("B"))
        .extracting(Coins::amount)
        .containsExactly(5, 7);
    assertThat(a.access().unacknowledgedMessages("C")).isEmpty();
    assertThat(a.access().inTransit("B")).isEqualTo(2);
    for (String stranger : List.of("A", "X")) {
      assertThatThrownBy(() -> a.access().unacknowledgedMessages(stranger))
          .hasMessageStartingWith("A has no peer");
    }
    peer.says(acknowledgement(1));
    assertThat(a.access().unacknowledgedMessages("B")).extracting(Coins::amount).containsExactly(7);
  }

  /** The number of messages in a channel doesn't include markers, and must survive a restart. */
  @Test
  void messagesAreCountedPerChannel() {
    PlayedPeer peer = PlayedPeer.connected(a, "B");
    a.pay("B", 5);
    a.initiate("s", Duration.ofSeconds(1));
    a.pay("B", 7);
    peer.says(coins(1, 1, 3));
    assertThat(b()).isEqualTo(new PeerStatus("B", true, true, 2, 1, 0));
    NodeUnderTest again = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(again.access().peers())
        .containsExactly(
            new PeerStatus("B", false, true, 2, 1, 0), new PeerStatus("C", false, false, 0, 0, 0));
  }

  @Test
  void theProgressOfASnapshotCanBeQueried() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    a.initiate("s", Duration.ofSeconds(1));
    SnapshotId id = new SnapshotId("A", 1, 1);
    assertThat(a.access().openSnapshots()).containsExactly(new OpenSnapshot(id, 0, 0));
    b.says(marker(1, id, 0));
    assertThat(a.access().openSnapshots()).containsExactly(new OpenSnapshot(id, 1, 0));
    c.says(marker(1, id, 0));
    assertThat(a.access().openSnapshots()).containsExactly(new OpenSnapshot(id, 2, 1));
  }
}
