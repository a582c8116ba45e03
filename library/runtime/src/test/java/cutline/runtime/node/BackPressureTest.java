package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.abort;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.entry;
import static cutline.runtime.node.PlayedPeer.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.google.protobuf.ByteString;
import cutline.runtime.channel.ReadThrottle;
import cutline.runtime.channel.Session;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import cutline.runtime.process.Step;
import cutline.runtime.process.Turn;
import cutline.runtime.time.StepClock;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BackPressureTest {

  private static final int LIMIT = Session.MAX_UNHANDLED / ReadThrottle.weight(0);

  private static class Reading implements Connection {
    boolean paused;
    final List<String> calls = new ArrayList<>();

    @Override
    public void send(List<byte[]> frames) {}

    @Override
    public void limitUnread(int bytes) {}

    @Override
    public void pauseReading() {
      paused = true;
      calls.add("pause");
    }

    @Override
    public void resumeReading() {
      paused = false;
      calls.add("resume");
    }

    @Override
    public void close() {}

    @Override
    public String remote() {
      return "somewhere";
    }
  }

  @Test
  @Tag("large")
  void aSessionPausesAboveItsLimitAndResumes() throws MalformedException {
    NodeUnderTest b = NodeUnderTest.named("B");
    Reading connection = new Reading();
    Transport.Receiver receiver = b.endpoint.accepted(connection);
    receiver.received(hello(PlayedPeer.dials(b, "A").greeting()).toByteArray());
    int number = 0;
    while (number < LIMIT) {
      receiver.received(coins(++number, number, 1).toByteArray());
    }
    receiver.batchEnd();
    assertThat(connection.paused).isFalse();
    receiver.received(coins(++number, number, 1).toByteArray());
    receiver.batchEnd();
    assertThat(connection.paused).isTrue();
    stepThroughAll(b);
    assertThat(connection.paused).isFalse();
    assertThat(connection.calls).containsExactly("pause", "resume");
    assertThat(b.purse.capture().receivedFrom("A")).isEqualTo(LIMIT + 1);
  }

  @Test
  void droppedEntriesCountAsHandled() throws MalformedException {
    NodeUnderTest b = NodeUnderTest.named("B");
    Reading connection = new Reading();
    Transport.Receiver receiver = b.endpoint.accepted(connection);
    receiver.received(hello(PlayedPeer.dials(b, "A").greeting().setSystem("x")).toByteArray());
    for (int number = 1; number <= LIMIT + 1; number++) {
      receiver.received(coins(number, number, 1).toByteArray());
    }
    receiver.batchEnd();
    stepThroughAll(b);
    assertThat(connection.calls).containsExactly("pause", "resume");
  }

  @Test
  void manyEntriesThatArriveTogetherTakeSeveralSteps() throws MalformedException {
    NodeUnderTest b = NodeUnderTest.named("B");
    Transport.Receiver receiver = b.endpoint.accepted(new Reading());
    receiver.received(hello(PlayedPeer.dials(b, "A").greeting()).toByteArray());
    b.step();
    for (int number = 1; number <= 3 * Turn.BATCH; number++) {
      receiver.received(coins(number, number, 1).toByteArray());
    }
    receiver.batchEnd();
    b.step();
    assertThat(b.purse.capture().receivedFrom("A")).isEqualTo(Turn.BATCH);
    assertThat(b.engine.nextStep()).isEqualTo(b.now);
    AtomicInteger tasks = new AtomicInteger();
    for (int i = 0; i < Turn.BATCH; i++) {
      b.engine.post(_ -> tasks.incrementAndGet());
    }
    b.engine.step(b.now, new StepClock(() -> tasks.get() > 1_000 ? Step.MIN_TURN + 1 : 0));
    assertThat(b.purse.capture().receivedFrom("A"))
        .as("tasks leave time for entries")
        .isEqualTo(2 * Turn.BATCH);
    stepThroughAll(b);
    assertThat(b.purse.capture().receivedFrom("A")).isEqualTo(3 * Turn.BATCH);
  }

  private static void stepThroughAll(NodeUnderTest b) {
    for (int entries = 0; entries <= LIMIT; entries += Turn.BATCH) {
      b.step();
    }
  }

  static Stream<Named<IntFunction<Frame>>> largeEntries() {
    ByteString large = ByteString.copyFrom(new byte[60 * 1024]);
    return Stream.of(
        named("messages", n -> entry(Entry.newBuilder().setNumber(n).setMessage(large))),
        named("after a gap", n -> entry(Entry.newBuilder().setNumber(n + 1).setMessage(large))),
        named("outside the log", _ -> abort(0, large.toStringUtf8())));
  }

  @ParameterizedTest
  @MethodSource("largeEntries")
  void largeEntriesCountAsMuchAsManySmallOnes(IntFunction<Frame> entries)
      throws MalformedException {
    NodeUnderTest b = NodeUnderTest.named("B");
    Reading connection = new Reading();
    Transport.Receiver receiver = b.endpoint.accepted(connection);
    receiver.received(hello(PlayedPeer.dials(b, "A").greeting()).toByteArray());
    for (int number = 1; number <= 210; number++) {
      receiver.received(entries.apply(number).toByteArray());
    }
    receiver.batchEnd();
    assertThat(connection.calls).containsExactly("pause");
    b.step();
    assertThat(connection.calls).containsExactly("pause", "resume");
  }

  /**
   * Another thread may handle the waiting entries between the decision to pause reading and the
   * pause itself.
   */
  @Test
  void aLatePauseDoesNotLastForever() {
    ReadThrottle[] backlog = new ReadThrottle[1];
    Reading connection =
        new Reading() {
          @Override
          public void pauseReading() {
            backlog[0].remove(8);
            super.pauseReading();
          }
        };
    backlog[0] = new ReadThrottle(connection, 10);
    backlog[0].add(8);
    backlog[0].add(5);
    backlog[0].remove(5);
    assertThat(connection.paused).isFalse();
  }
}
