package cutline.runtime.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatsTest {

  private static final byte[] HEARTBEAT = Frame.newBuilder().setPulse(true).build().toByteArray();

  private static final class Wire implements Connection {
    final List<byte[]> sent = new ArrayList<>();
    long reads;
    boolean isClosed;

    @Override
    public void send(List<byte[]> frames) {
      sent.addAll(frames);
    }

    @Override
    public long reads() {
      return reads;
    }

    @Override
    public void close() {
      isClosed = true;
    }

    @Override
    public String remote() {
      return "B";
    }

    @Override
    public void limitUnread(int bytes) {}

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}
  }

  private final Wire wire = new Wire();
  private Mailbox mailbox = new Mailbox(true);
  private Session session = new Session(wire, mailbox, null, false);

  private void offerNoHeartbeats() {
    mailbox = new Mailbox(false);
    session = new Session(wire, mailbox, null, false);
  }

  private void hearHello(boolean offersHeartbeats) throws MalformedException {
    session.received(
        Frame.newBuilder()
            .setHello(Hello.newBuilder().setPulse(offersHeartbeats))
            .build()
            .toByteArray());
  }

  private void check(int times) {
    for (int i = 0; i < times; i++) {
      mailbox.heartbeats().send();
      mailbox.heartbeats().closeTimedOut();
    }
  }

  @Test
  void aConnectionEndsAfterTenLooksWithoutAByte() throws MalformedException {
    hearHello(true);
    check(20);
    assertThat(wire.isClosed).as("before this process has said hello").isFalse();
    session.greet(Hello.getDefaultInstance());
    check(9);
    wire.reads++;
    check(10);
    assertThat(wire.isClosed).isFalse();
    assertThat(mailbox.heartbeats().closeTimedOut()).containsExactly("B");
    assertThat(wire.isClosed).isTrue();
    assertThat(wire.sent.getLast()).isEqualTo(HEARTBEAT);
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true"})
  void thereAreNoHeartbeatsUnlessBothHellosOfferThem(boolean ours, boolean theirs)
      throws MalformedException {
    if (!ours) {
      offerNoHeartbeats();
    }
    session.greet(Hello.getDefaultInstance());
    hearHello(theirs);
    check(20);
    assertThat(wire.sent).hasSize(1);
    assertThat(WireMessages.parse(wire.sent.getFirst()).getHello().getPulse()).isEqualTo(ours);
    assertThat(wire.isClosed).isFalse();
  }

  @Test
  void aBranchKnowsNoHeartbeat() {
    offerNoHeartbeats();
    assertThatThrownBy(() -> session.received(HEARTBEAT)).hasMessageContaining("unknown kind");
  }
}
