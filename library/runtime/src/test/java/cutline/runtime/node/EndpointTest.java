package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.WireFormat;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Session;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Identity;
import cutline.runtime.network.Transport;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EndpointTest implements ControlConnection.Handler {

  private final Endpoint endpoint = new Endpoint(this);
  private final List<String> said = new ArrayList<>();
  private final List<Frame> answers = new ArrayList<>();
  private boolean closed;
  private int others;
  private final Transport.Receiver receiver = endpoint.accepted(new Answers());

  private @Nullable Identity identity;

  private final class Other extends Answers {

    private final @Nullable Identity identity;

    Other() {
      this(null);
    }

    Other(@Nullable Identity identity) {
      this.identity = identity;
    }

    @Override
    public @Nullable Identity identity() {
      return identity;
    }

    @Override
    public void close() {
      others++;
    }
  }

  private class Answers implements Connection {
    @Override
    public @Nullable Identity identity() {
      return identity;
    }

    @Override
    public void send(List<byte[]> frames) {
      for (byte[] frame : frames) {
        try {
          answers.add(WireMessages.parse(frame));
        } catch (MalformedException e) {
          throw new AssertionError(e);
        }
      }
    }

    @Override
    public void limitUnread(int bytes) {}

    @Override
    public void pauseReading() {}

    @Override
    public void resumeReading() {}

    @Override
    public void close() {
      closed = true;
    }

    @Override
    public String remote() {
      return "somewhere";
    }
  }

  @Override
  public void received(ControlConnection control, byte[] message) throws MalformedException {
    String text = new String(message, StandardCharsets.UTF_8);
    if (text.equals("nonsense")) {
      throw new MalformedException("nonsense");
    }
    said.add(text);
    control.send(List.of(("not " + text).getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public void closed(ControlConnection control) {
    said.add("(gone: " + control.remote() + ")");
  }

  private NodeUnderTest attachNode() {
    NodeUnderTest b = NodeUnderTest.named("B");
    endpoint.attach(b.engine);
    return b;
  }

  private void assertMalformed(byte[] frame, String what) {
    assertThatThrownBy(() -> receiver.received(frame))
        .isInstanceOf(MalformedException.class)
        .hasMessage(what);
    assertThat(answers).isEmpty();
    assertThat(said).isEmpty();
  }

  private static byte[] control(String text) {
    return ControlConnection.frame(text.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] hello() {
    return frame(
        Frame.newBuilder()
            .setHello(
                Hello.newBuilder().setSystem("bank").setFrom("A").setTo("B").setIncarnation(1)));
  }

  private static byte[] entry(long number) {
    return frame(Frame.newBuilder().setEntry(Entry.newBuilder().setNumber(number)));
  }

  private static byte[] frame(Frame.Builder frame) {
    return frame.build().toByteArray();
  }

  @Test
  void aProcessMustProveItsIdentity() throws MalformedException {
    attachNode();
    identity = new Identity(Set.of("controller", "C"), Set.of("administer"));
    assertMalformed(hello(), "it says that it is A, but its certificate is for C, controller");
    identity = new Identity(Set.of("A", "C"), Set.of());
    receiver.received(hello());
    assertThat(answers).isEmpty();
  }

  @Test
  void controllersMayConnectBeforeThereIsANode() throws MalformedException {
    receiver.received(control("hello"));
    receiver.received(control("again"));
    receiver.batchEnd();
    receiver.closed();
    assertThat(said).containsExactly("hello", "again", "(gone: somewhere)");
    assertThat(answers.getFirst().getControl().toStringUtf8()).isEqualTo("not hello");
  }

  @Test
  void processesAreRefusedBeforeThereIsANode() throws MalformedException {
    receiver.received(hello());
    receiver.batchEnd();
    assertThat(answers).hasSize(1);
    assertThat(answers.getFirst().getRefusal().getCode()).isEqualTo(Refusal.Code.NOT_READY);
    assertThat(closed).isTrue();
    receiver.closed();
    assertThat(said).isEmpty();
  }

  @Test
  void processesAreAcceptedOnceThereIsANode() throws MalformedException {
    NodeUnderTest b = attachNode();
    receiver.received(hello());
    receiver.batchEnd();
    b.step();
    assertThat(answers.getFirst().getHello().getFrom()).isEqualTo("B");
  }

  @Test
  void theFirstFrameMustBeAHelloOrARequest() {
    String what = "the first frame must be a hello or a request";
    assertMalformed(entry(1), what);
    assertMalformed(frame(PlayedPeer.acknowledgement(1).toBuilder()), what);
    assertMalformed(frame(PlayedPeer.refusal(Refusal.Code.FENCED, "stop").toBuilder()), what);
    assertMalformed(new byte[0], what);
    receiver.closed();
    assertThat(said).isEmpty();
  }

  @Test
  void aControllerCannotTurnIntoAPeer() throws MalformedException {
    attachNode();
    receiver.received(control("hello"));
    answers.clear();
    said.clear();
    assertMalformed(hello(), "a control connection received a frame meant for a process");
  }

  @Test
  void aProcessMayAcceptNoControlConnections() throws MalformedException {
    Transport.Receiver stranger =
        Endpoint.of(NodeUnderTest.named("B").engine).accepted(new Answers());
    assertThatThrownBy(() -> stranger.received(control("hello")))
        .isInstanceOf(MalformedException.class);
    stranger.closed();
    assertThat(said).isEmpty();
  }

  @Test
  void aPeerCannotTurnIntoAController() throws MalformedException {
    attachNode();
    receiver.received(hello());
    assertMalformed(
        control("hello"), "a process sent a frame that only control connections may carry");
    assertMalformed(hello(), "a second hello");
    assertMalformed(new byte[0], "a frame of an unknown kind");
  }

  @Test
  void aRefusalIsTheLastFrame() throws MalformedException {
    attachNode();
    receiver.received(hello());
    receiver.received(frame(PlayedPeer.refusal(Refusal.Code.FENCED, "stop").toBuilder()));
    assertMalformed(entry(1), "a frame after a refusal");
  }

  @Test
  void aDialedProcessMustSayHelloFirst() {
    Session session = new Session(new Answers(), new Mailbox(false), "C", false);
    for (Frame frame : List.of(PlayedPeer.coins(1, 1, 5), PlayedPeer.acknowledgement(1))) {
      assertThatThrownBy(() -> session.received(frame.toByteArray()))
          .isInstanceOf(MalformedException.class)
          .hasMessage("an entry or acknowledgement before the hello");
    }
  }

  @Test
  void invalidRequestsAreMalformed() throws MalformedException {
    receiver.received(control("hello"));
    answers.clear();
    said.clear();
    assertMalformed(control("nonsense"), "nonsense");
  }

  @Test
  void aStoppedNodeDoesNotAnswerSoThatItsPeersCanSkipIt() throws MalformedException {
    NodeUnderTest b = attachNode();
    b.engine.halt(HaltCause.BUG, "of a bug");
    receiver.received(PlayedPeer.hello(Hello.newBuilder().setSystem("bank")).toByteArray());
    assertThat(answers).isEmpty();
    assertThat(closed).isTrue();
    assertThat(b.engine.mailbox().isEmpty()).isTrue();
  }

  @Test
  void theLeastRecentlyActiveConnectionMakesRoomForANewOne() throws MalformedException {
    receiver.received(control("first"));
    Transport.Receiver second = endpoint.accepted(new Other());
    second.received(control("second"));
    receiver.received(control("first again"));
    for (int count = 3; count <= Endpoint.MAX_CONTROL_CONNECTIONS; count++) {
      endpoint.accepted(new Other()).received(control("another"));
    }
    assertThat(others).isZero();
    endpoint.accepted(new Other()).received(control("one too many"));
    assertThat(others).isEqualTo(1);
    assertThat(closed).isFalse();
  }

  @Test
  void connectionsWithTheSameIdentityOnlyReplaceEachOther() throws MalformedException {
    receiver.received(control("somebody else"));
    Identity bob = new Identity(Set.of("bob"), Set.of());
    for (int count = 1; count <= Endpoint.MAX_CONTROL_CONNECTIONS; count++) {
      endpoint.accepted(new Other(bob)).received(control("bob"));
    }
    assertThat(others).isEqualTo(Endpoint.MAX_CONTROL_CONNECTIONS - Endpoint.MAX_PER_IDENTITY);
    assertThat(closed).isFalse();
  }

  private static final byte START_GROUP = 15 << 3 | WireFormat.WIRETYPE_START_GROUP;
  private static final byte END_GROUP = 15 << 3 | WireFormat.WIRETYPE_END_GROUP;
  private static final String NOT_A_BUFFER = "not a valid protocol buffer";

  @Test
  void deepNestingIsMalformed() {
    assertMalformed(nested(21), NOT_A_BUFFER);
    assertMalformed(nested(10_000), NOT_A_BUFFER);
    assertMalformed(nested(20), "an unknown group");
  }

  private static byte[] nested(int depth) {
    byte[] bytes = new byte[2 * depth];
    Arrays.fill(bytes, 0, depth, START_GROUP);
    Arrays.fill(bytes, depth, 2 * depth, END_GROUP);
    return bytes;
  }

  @Test
  void invalidUtf8IsMalformed() {
    byte[] hello = hello();
    for (int i = 0; i < hello.length; i++) {
      if (hello[i] == 'b') {
        hello[i] = (byte) 0xff;
      }
    }
    assertMalformed(hello, NOT_A_BUFFER);
  }

  @Test
  void everyTruncatedFrameIsMalformed() {
    attachNode();
    byte[] hello = hello();
    for (int length = 1; length < hello.length; length++) {
      assertMalformed(Arrays.copyOf(hello, length), NOT_A_BUFFER);
    }
  }

  @Test
  void bytesAfterAFrameAreMalformed() {
    for (byte extra : new byte[] {0, 4, 7, END_GROUP, (byte) 0xff}) {
      byte[] hello = hello();
      byte[] longer = Arrays.copyOf(hello, hello.length + 1);
      longer[hello.length] = extra;
      assertMalformed(longer, NOT_A_BUFFER);
    }
  }
}
