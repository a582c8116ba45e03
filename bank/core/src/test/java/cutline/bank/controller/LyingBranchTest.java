package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.bank.MemoryBank;
import cutline.bank.RecordingListener;
import cutline.bank.archive.SnapshotJson;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.BranchSnapshot;
import cutline.bank.wire.InFlight;
import cutline.bank.wire.Incoming;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.ReturnSnapshot;
import cutline.bank.wire.SnapshotDecided;
import cutline.bank.wire.SnapshotStarted;
import cutline.bank.wire.Status;
import cutline.bank.wire.WholeSnapshot;
import cutline.core.SnapshotStatus;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.time.Ticker;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LyingBranchTest {

  private static final BankDefinition BANK =
      BankDefinition.ofBranches(
          1_000,
          List.of(new Member("A", "memory", 1)),
          TrafficSettings.irregular(Duration.ZERO, DurationRange.NONE, 1, 1));

  private Duration timeout = Duration.ofMillis(500);
  private final MemoryNetwork network = new MemoryNetwork();
  private final AtomicInteger disconnected = new AtomicInteger();

  private BankSnapshot take(Function<Request, List<Reply>> answers) throws Exception {
    return takeFrames(request ->
        answers.apply(request).stream()
            .map(reply -> ControlConnection.frame(reply.toByteArray()))
            .toList());
  }

  private BankSnapshot takeFrames(Function<Request, List<byte[]>> answers) throws Exception {
    network.listen("A", connection -> new Liar(connection, answers));
    RecordingListener taken = new RecordingListener();
    try (Controller controller =
        new Controller(
            BANK,
            new ControllerSettings(1, Duration.ZERO, timeout, 1),
            network.transport("controller"),
            Ticker.system(),
            InstantSource.system(),
            1,
            taken)) {
      controller.takeSnapshots(controller.initBranches());
    }
    return taken.snapshots.getFirst();
  }

  private final class Liar implements Transport.Receiver {

    private final Connection connection;
    private final Function<Request, List<byte[]>> answers;

    Liar(Connection connection, Function<Request, List<byte[]>> answers) {
      this.connection = connection;
      this.answers = answers;
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      connection.send(answers.apply(BankRequests.parse(ControlConnection.message(frame))));
    }

    @Override
    public void closed() {
      disconnected.incrementAndGet();
    }
  }

  private static Reply status(String name) {
    return Reply.newBuilder()
        .setStatus(Status.newBuilder().setName(name).setBank("0".repeat(32)))
        .build();
  }

  private void assertNoAnswer(byte[] frame) {
    assertThatThrownBy(() -> takeFrames(_ -> List.of(frame)))
        .isInstanceOf(ControllerException.class)
        .hasMessageMatching(
            "no answer within 500ms from A \\(memory:1\\)(: the connection has ended)?");
  }

  @Test
  void malformedRepliesAreNoAnswer() {
    assertNoAnswer(new byte[] {(byte) 0xFF});
    assertNoAnswer(ControlConnection.frame(new byte[] {(byte) 0xFF}));
    assertNoAnswer(ControlConnection.frame(new byte[0]));
    assertNoAnswer(
        ControlConnection.frame(
            Reply.newBuilder()
                .setSnapshotStarted(SnapshotStarted.getDefaultInstance())
                .build()
                .toByteArray()));
    assertNoAnswer(Frame.newBuilder().setEntry(Entry.getDefaultInstance()).build().toByteArray());
  }

  @Test
  void namesAndReasonsAreShownAsOneLine() {
    assertThatThrownBy(() -> take(_ -> List.of(status("\u001b[2J\nB"))))
        .isInstanceOf(ControllerException.class)
        .hasMessage("A (memory:1): this is branch  [2J B");
    Refused refused = Refused.newBuilder().setReason("no\r\n" + "x".repeat(5_000)).build();
    assertThatThrownBy(() -> take(_ -> List.of(Reply.newBuilder().setRefused(refused).build())))
        .isInstanceOf(ControllerException.class)
        .hasMessage("A: no  " + "x".repeat(996));
  }

  private static List<Reply> decided(Request request, Consumer<SnapshotDecided.Builder> change) {
    if (!request.hasInitSnapshot()) {
      return List.of(status("A"));
    }
    SnapshotDecided.Builder decided =
        SnapshotDecided.newBuilder()
            .setRequest(request.getInitSnapshot().getRequest())
            .setSnapshot("A.1.1")
            .setStatus(SnapshotDecided.Status.COMPLETE)
            .setFragments(1)
            .setData(balance(1_000).build().toByteString());
    change.accept(decided);
    return List.of(Reply.newBuilder().setSnapshotDecided(decided).build());
  }

  @Test
  void malformedDecisionsAreNoAnswer() throws Exception {
    BankSnapshot taken = take(request -> decided(request, SnapshotDecided.Builder::clearStatus));
    assertThat(taken.snapshot().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
    assertThat(taken.snapshot().reason())
        .isEqualTo("no decision from A (the connection has ended)");
    // The controller reconnects after each malformed decision, so several connections have ended.
    assertThat(disconnected).hasValueGreaterThan(1);
  }

  @Test
  void anAbsurdPatienceIsLimited() throws Exception {
    for (long maxWait : new long[] {Long.MAX_VALUE, -1}) {
      BankSnapshot taken =
          take(request ->
              request.hasInitSnapshot()
                  ? List.of(started(request, maxWait), decided(request, _ -> {}).getFirst())
                  : List.of(status("A")));
      assertThat(taken.snapshot().isComplete()).isTrue();
    }
  }

  private static Reply started(Request request, long patienceNanos) {
    return Reply.newBuilder()
        .setSnapshotStarted(
            SnapshotStarted.newBuilder()
                .setRequest(request.getInitSnapshot().getRequest())
                .setSnapshot("A.1.1")
                .setTimeoutNanos(patienceNanos))
        .build();
  }

  @Test
  void aReasonIsShownAsOneLine() throws Exception {
    BankSnapshot taken =
        take(request ->
            decided(
                request,
                decided ->
                    decided.setStatus(SnapshotDecided.Status.ABORTED).setReason("one\ntwo")));
    assertThat(taken.snapshot().status()).isEqualTo(SnapshotStatus.ABORTED);
    assertThat(taken.snapshot().reason()).isEqualTo("one two");
  }

  private BankSnapshot complete(Consumer<SnapshotDecided.Builder> change) throws Exception {
    return take(request -> decided(request, change));
  }

  private static WholeSnapshot.Builder balance(long balance) {
    return WholeSnapshot.newBuilder().putBalances("A", balance);
  }

  private static WholeSnapshot.Builder inFlight(String from, long amount) {
    return balance(900)
        .addInFlight(InFlight.newBuilder().setFrom(from).setTo("A").addAmounts(amount));
  }

  @Test
  void impossibleSnapshotsAreRejected() throws Exception {
    List<Consumer<SnapshotDecided.Builder>> wrongs =
        List.of(
            decided -> decided.setData(ByteString.EMPTY),
            decided -> decided.setData(balance(-1).build().toByteString()),
            decided -> decided.setData(balance(1).putBalances("B", 999).build().toByteString()),
            decided -> decided.setData(inFlight("A", -100).build().toByteString()),
            decided -> decided.setData(inFlight("B", 100).build().toByteString()),
            decided -> decided.setData(ByteString.copyFromUtf8("x")),
            decided -> decided.setFragments(0),
            decided -> decided.setFragments(Integer.MAX_VALUE),
            decided -> decided.setFragments(-1).setFragment(-1),
            decided -> decided.setFragments(2).setFragment(2));
    for (Consumer<SnapshotDecided.Builder> wrong : wrongs) {
      BankSnapshot taken = complete(wrong);
      assertThat(taken.snapshot().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
      assertThat(taken.snapshot().reason()).startsWith("no decision from A");
    }
  }

  @Test
  void missingMoneyIsNoticed() throws Exception {
    assertThat(complete(_ -> {}).isInconsistent()).isFalse();
    BankSnapshot taken = complete(decided -> decided.setData(balance(960).build().toByteString()));
    assertThat(taken.isInconsistent()).isTrue();
    assertThat(SnapshotJson.line(taken)).contains("\"total\":960", "\"consistent\":false");
  }

  @Test
  void whatABranchReturnsIsShownAndCompared() throws Exception {
    timeout = MemoryBank.TIMEOUT;
    BranchSnapshot same = BranchSnapshot.newBuilder().setName("A").setBalance(1_000).build();
    assertThat(returning(same.toBuilder()).violation()).isEmpty();
    BankSnapshot less = returning(same.toBuilder().setBalance(960));
    assertThat(SnapshotJson.line(less)).contains("\"total\":960", "\"consistent\":false");
    for (BranchSnapshot.Builder other :
        List.of(
            same.toBuilder().setBalance(-1),
            same.toBuilder().setName("B"),
            same.toBuilder().addIncoming(Incoming.newBuilder().setFrom("A").addAmounts(1)),
            same.toBuilder().addIncoming(Incoming.newBuilder().setFrom("B").addAmounts(1)))) {
      assertThat(returning(other).disputed()).containsExactly("A");
    }
  }

  private BankSnapshot returning(BranchSnapshot.Builder part) throws Exception {
    ReturnSnapshot.Builder returned =
        ReturnSnapshot.newBuilder()
            .setSnapshot("A.1.1")
            .setFragments(1)
            .setData(part.build().toByteString());
    return take(request ->
        request.hasRetrieveSnapshot()
            ? List.of(Reply.newBuilder().setReturnSnapshot(returned).build())
            : decided(request, _ -> {}));
  }
}
