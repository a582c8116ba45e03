package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.Initiation;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.runtime.ChannelLimits;
import cutline.runtime.channel.Backoff;
import cutline.runtime.channel.Outbox;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.ReportFragment;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FullChannelTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_MESSAGES = 65_536;
  private static final int WINDOW = 16_384;

  private static final ChannelLimits SMALL = new ChannelLimits(20, 10, 10);

  private NodeUnderTest a = NodeUnderTest.named("A");

  /** Restarts A with the limits, and fills its channel to B. */
  private void fill(ChannelLimits limits) {
    a = a.restarted(NodeUnderTest.config("A", limits));
    a.act(() -> {
      for (int i = 0; i < limits.backlog(); i++) {
        assertThat(a.purse.pay("B", 1, 0, a.access())).isEmpty();
      }
    });
  }

  @Test
  void aFullChannelRefusesMessagesAndChangesNothing() {
    fill(SMALL);
    Purse.State before = a.purse.capture();
    Optional<String> refusal = a.pay("B", 1);

    assertThat(refusal.orElseThrow())
        .hasToString("channel A→B is full: B has not acknowledged 10 messages");
    assertThat(a.purse.capture()).isEqualTo(before);
    assertThat(a.pay("C", 1)).isEmpty();
  }

  @Test
  @Tag("large")
  void aFullChannelHasRoomForMarkers() {
    fill(ChannelLimits.DEFAULT);
    assertThat(a.pay("B", 1)).isPresent();
    a.initiate("request", TIMEOUT);
    PlayedPeer b = PlayedPeer.connected(a, "B");
    for (long received = WINDOW; received <= MAX_MESSAGES; received += WINDOW) {
      b.says(acknowledgement(received));
    }
    assertThat(b.entries()).hasSize(MAX_MESSAGES + 1);
    assertThat(b.entries().getLast().getMarker().getMessagesBefore()).isEqualTo(MAX_MESSAGES);
  }

  @Test
  void markersTakeNoRoomFromMessages() {
    a.initiate("request", TIMEOUT);
    a.initiate("other", TIMEOUT);
    fill(SMALL);
    assertThat(a.pay("B", 1)).isPresent();
  }

  @Test
  void anAcknowledgementMakesRoom() {
    fill(SMALL);
    PlayedPeer b = PlayedPeer.connected(a, "B");
    assertThat(a.pay("B", 1)).isPresent();
    b.says(acknowledgement(1));
    assertThat(a.pay("B", 1)).isEmpty();
    assertThat(a.pay("B", 1)).isPresent();
  }

  @Test
  void theBacklogIncludesMessagesThatWaitForAConnection() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.act(() -> {
      for (int i = 0; i < 3; i++) {
        assertThat(a.purse.pay("B", 1, 0, a.access())).isEmpty();
        assertThat(a.access().unacknowledged("B")).isEqualTo(i + 1);
      }
    });
    assertThat(a.access().unacknowledged("B")).isEqualTo(3);
    b.says(acknowledgement(2));
    assertThat(a.access().unacknowledged("B")).isEqualTo(1);
    assertThat(a.pay("C", 1)).isEmpty();
    assertThat(a.access().unacknowledged("C")).isOne();
  }

  @Test
  @Tag("large")
  void transmissionDoesNotRunFarAhead() {
    fill(ChannelLimits.DEFAULT);
    PlayedPeer b = PlayedPeer.connected(a, "B");
    assertThat(b.entries()).hasSize(WINDOW);
    assertThat(a.engine.nextStep()).isGreaterThan(a.now);
    b.says(acknowledgement(10));
    assertThat(b.entries()).hasSize(WINDOW + 10);
  }

  /** If only the number of messages were limited, large messages could use too much memory. */
  @Test
  @Tag("large")
  void transmissionDoesNotRunFarAheadInBytes() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.act(() -> {
      for (int i = 0; i < 1_000; i++) {
        a.purse.pay("B", 1, 60_000, a.access());
      }
    });
    int window = b.entries().size();
    assertThat(window).isBetween(60, 80);
    b.says(acknowledgement(10));
    assertThat(b.entries()).hasSize(window + 10);
    b.close();
    PlayedPeer again = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    again.says(PlayedPeer.hello(again.greeting().setReceived(10)));
    assertThat(again.entries()).hasSize(window);
    for (long received = 11; received <= 1_000; received++) {
      again.says(acknowledgement(received));
    }
    assertThat(again.entries()).hasSize(990);
  }

  @Test
  @Tag("large")
  void aFullChannelIsFullAfterARestart() {
    fill(ChannelLimits.DEFAULT);
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.pay("B", 1)).isPresent();
    assertThat(later.pay("C", 1)).isEmpty();
  }

  @Test
  @Tag("large")
  @Tag("long")
  void aPeerWithAThousandUnacknowledgedControlEntriesGetsNoMore() {
    Limits limits = new Limits(2_000, 0, 2_000);
    NodeUnderTest bounded =
        new NodeUnderTest(NodeUnderTest.config("A", limits), new FragileStore()).step();
    PlayedPeer c = PlayedPeer.connected(bounded, "C");
    for (int i = 0; i <= 1_000; i++) {
      assertThat(bounded.initiate("request " + i, TIMEOUT)).isInstanceOf(Initiation.Started.class);
      c.says(acknowledgement(i + 1));
    }
    for (int more = 0; more < 10; more++) {
      assertThat(bounded.initiate("more " + more, TIMEOUT)).isInstanceOf(Initiation.Started.class);
    }
    assertThat(bounded.outbox("B").last()).isEqualTo(1_001);
    assertThat(c.entries()).hasSize(1_011);
    PlayedPeer b = PlayedPeer.connected(bounded, "B");
    b.says(acknowledgement(1));
    assertThat(bounded.initiate("with B", TIMEOUT)).isInstanceOf(Initiation.Started.class);
    assertThat(b.entries().getLast().getMarker().getSnapshot().getNumber()).isEqualTo(1_012);
  }

  /**
   * A channel is full after a certain number of bytes, even if there are few messages. Otherwise,
   * large messages to an offline peer could use too much memory.
   */
  @Test
  @Tag("large")
  void largeMessagesFillAChannelSooner() {
    a.act(() -> {
      int sent = 0;
      while (a.purse.pay("B", 1, 60_000, a.access()).isEmpty()) {
        sent++;
      }
      assertThat(sent).isBetween(1_100, 1_200);
    });
  }

  /**
   * A report that contains a large state consists of thousands of entries, so reports must not
   * count towards the limit for markers and decisions.
   */
  @Test
  void unacknowledgedReportsDoNotPreventNewSnapshots() {
    Outbox toB = a.outbox("B");
    for (int part = 0; part < 2_000; part++) {
      toB.append(Entry.newBuilder().setReport(ReportFragment.getDefaultInstance()));
    }
    a.initiate("request", TIMEOUT);
    assertThat(toB.count(Outbox.Kind.CONTROL)).isOne();
    PlayedPeer.connected(a, "C").says(PlayedPeer.marker(1, new SnapshotId("B", 1, 1), 0));
    assertThat(a.told.warnings).isEmpty();
    assertThat(toB.count(Outbox.Kind.CONTROL)).isEqualTo(2);
  }

  @Test
  void aMarkerDoesNotHoldUpAnApplicationThatWaitsForAcknowledgements() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.act(() -> assertThat(a.access().initiate("request", Duration.ofSeconds(1))).isNotNull());
    assertThat(b.entries()).hasSize(1);
    assertThat(a.access().unacknowledged("B")).isZero();
  }
}
