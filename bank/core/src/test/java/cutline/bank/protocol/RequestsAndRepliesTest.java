package cutline.bank.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedOutputStream;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.wire.BranchSnapshot;
import cutline.bank.wire.Incoming;
import cutline.bank.wire.InitSnapshot;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.RestoreSnapshot;
import cutline.bank.wire.RetrieveSnapshot;
import cutline.bank.wire.ReturnSnapshot;
import cutline.bank.wire.SnapshotDecided;
import cutline.core.Channel;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.DecidedSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RequestsAndRepliesTest {

  static final SnapshotId ID = new SnapshotId("A", 1, 7);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "half a tag, 80",
    "a field number of 0, 00",
    "a length beyond the end, 0aff01",
    "a length of 2^31 - 1, 0affffffff07",
    "a negative length, 0affffffffffffffffff01",
    "a varint of 11 bytes, 0888888888888888888888888801",
    "an end of a group, 0c",
    "a group without an end, 0b",
    "invalid UTF-8, 22040a02c328",
    "an unknown wire type, 0f"
  })
  void malformedRequestsAreRejected(String name, String hex) {
    assertThatThrownBy(() -> BankRequests.parse(HexFormat.of().parseHex(hex)))
        .isInstanceOf(MalformedException.class)
        .hasMessage("not a valid protocol buffer");
  }

  @Test
  void aLongReasonIsShortenedToFitIntoAFrame() {
    SnapshotResult<BranchState, Transfer> late =
        new SnapshotResult<>(
            ID,
            "A",
            SnapshotStatus.INCOMPLETE,
            "x".repeat(20_000),
            new TreeMap<>(),
            new TreeMap<>(),
            0);
    Reply reply =
        BankReplies.decided("late", new DecidedSnapshot<>(late, Duration.ZERO, 0)).getFirst();
    assertThat(reply.getSnapshotDecided().getReason()).hasSize(1_000);
  }

  @Test
  void nestingIsLimited() {
    byte[] start = new byte[1_000];
    byte[] groups = new byte[2_000];
    for (int i = 0; i < 1_000; i++) {
      start[i] = 0x7b;
      groups[i] = 0x7b;
      groups[1_999 - i] = 0x7c;
    }
    assertThatThrownBy(() -> BankRequests.parse(start)).isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> BankRequests.parse(groups)).isInstanceOf(MalformedException.class);
  }

  @Test
  void unknownFieldsAreIgnored() throws MalformedException, IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.writeMessage(1, Request.getDefaultInstance());
    out.writeInt64(77, 5);
    out.flush();
    assertThat(BankRequests.parse(bytes.toByteArray()).hasInquiry()).isTrue();
  }

  @Test
  void idsAreRepeatedInTheReplyAndLimited() throws MalformedException {
    for (Request request :
        List.of(
            initSnapshot("x".repeat(200)),
            retrieve("x".repeat(200)),
            restore("x".repeat(200), "x".repeat(200)))) {
      assertThat(BankRequests.parse(request.toByteArray())).isEqualTo(request);
    }
    for (Request request :
        List.of(
            initSnapshot("x".repeat(201)),
            retrieve("x".repeat(60_000)),
            restore("x".repeat(201), "A.1.1"),
            restore("x", "x".repeat(201)))) {
      assertThatThrownBy(() -> BankRequests.parse(request.toByteArray()))
          .isInstanceOf(MalformedException.class)
          .hasMessage("an id is longer than 200 characters");
    }
  }

  private static Request initSnapshot(String request) {
    return Request.newBuilder()
        .setInitSnapshot(InitSnapshot.newBuilder().setRequest(request))
        .build();
  }

  private static Request restore(String request, String snapshot) {
    return Request.newBuilder()
        .setRestoreSnapshot(RestoreSnapshot.newBuilder().setRequest(request).setSnapshot(snapshot))
        .build();
  }

  private static Request retrieve(String snapshot) {
    return Request.newBuilder()
        .setRetrieveSnapshot(RetrieveSnapshot.newBuilder().setSnapshot(snapshot))
        .build();
  }

  @Test
  void untrustedTextBecomesOneShortLine() {
    assertThat(Untrusted.line("one\r\ntwo\tthree\u001b[2J\u0000\u0085 é🏦"))
        .isEqualTo("one  two three [2J   é🏦");
    assertThat(Untrusted.line("🏦".repeat(5_000))).isEqualTo("🏦".repeat(1_000));
    assertThat(
            BankReplies.refused(Refused.Code.INVALID, "x\n".repeat(5_000), "s")
                .getRefused()
                .getReason())
        .isEqualTo("x ".repeat(500));
  }

  @ParameterizedTest
  @EnumSource
  void decisionsCanBeReadBack(SnapshotStatus status) throws MalformedException {
    String reason = status == SnapshotStatus.COMPLETE ? null : "no report from B";
    SnapshotDecided decided =
        BankReplies.decided("request", decided(status, reason)).getFirst().getSnapshotDecided();
    assertThat(decided.getRequest()).isEqualTo("request");
    assertThat(BankReplies.snapshotId(decided.getSnapshot())).isEqualTo(ID);
    assertThat(BankReplies.status(decided.getStatus())).isEqualTo(status);
    assertThat(decided.getReason()).isEqualTo(reason == null ? "" : reason);
    assertThat(decided.getTookNanos()).isEqualTo(5_000_000);
  }

  private static DecidedSnapshot<BranchState, Transfer> decided(
      SnapshotStatus status, @Nullable String reason) {
    return new DecidedSnapshot<>(
        new SnapshotResult<>(ID, "A", status, reason, new TreeMap<>(), new TreeMap<>(), 0),
        Duration.ofMillis(5),
        0);
  }

  private static SnapshotResult<BranchState, Transfer> whole(
      SnapshotStatus status, @Nullable String reason, int transfers) {
    SortedMap<String, BranchState> states = new TreeMap<>();
    states.put("A", new BranchState(812));
    states.put("B", new BranchState(0));
    SortedMap<Channel, List<Transfer>> channels = new TreeMap<>();
    channels.put(new Channel("B", "A"), transfers(transfers));
    return new SnapshotResult<>(ID, "A", status, reason, states, channels, 4);
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "100000, 6"})
  void aLargeSnapshotIsSentInParts(int transfers, int frames) throws MalformedException {
    SnapshotResult<BranchState, Transfer> snapshot =
        whole(SnapshotStatus.INCOMPLETE, "no report from C", transfers);
    List<Reply> replies =
        BankReplies.decided("r", new DecidedSnapshot<>(snapshot, Duration.ZERO, 0));
    assertThat(replies.size()).isEqualTo(frames);
    Fragments parts = new Fragments();
    for (Reply reply : replies.reversed()) {
      assertThat(reply.getSerializedSize()).isLessThan(60 * 1024);
      SnapshotDecided decided = BankReplies.parse(reply.toByteArray()).getSnapshotDecided();
      byte[] whole =
          parts.add(decided.getFragment(), decided.getFragments(), decided.getData().toByteArray());
      if (whole != null) {
        frames = 0;
        assertThat(BankReplies.snapshot(decided, whole, Set.of("A", "B", "C"))).isEqualTo(snapshot);
      }
    }
    assertThat(frames).as("whether it is whole").isZero();
  }

  @Test
  void aSnapshotOfAnotherBankIsRejected() {
    SnapshotDecided decided =
        BankReplies.decided(
                "r",
                new DecidedSnapshot<>(whole(SnapshotStatus.COMPLETE, null, 1), Duration.ZERO, 0))
            .getFirst()
            .getSnapshotDecided();
    byte[] whole = decided.getData().toByteArray();
    assertThatThrownBy(() -> BankReplies.snapshot(decided, whole, Set.of("A", "B", "C")))
        .isInstanceOf(MalformedException.class)
        .hasMessage("a snapshot is marked as complete, but parts are missing");
    assertThatThrownBy(() -> BankReplies.snapshot(decided, whole, Set.of("A", "C")))
        .isInstanceOf(MalformedException.class)
        .hasMessage("a snapshot includes processes that are not members");
  }

  @Test
  void aDecisionNeedsAStatusAndAnId() {
    assertThatThrownBy(() -> BankReplies.status(SnapshotDecided.Status.STATUS_UNSPECIFIED))
        .isInstanceOf(MalformedException.class)
        .hasMessage("a decision with an unknown status");
    assertThatThrownBy(() -> BankReplies.status(SnapshotDecided.Status.UNRECOGNIZED))
        .isInstanceOf(MalformedException.class);
    for (String text :
        List.of("", "A", "A.1", "A.1.x", "A.0.1", "A.1.-1", ".1.1", "A.1.99999999999999999999")) {
      assertThatThrownBy(() -> BankReplies.snapshotId(text))
          .as(text)
          .isInstanceOf(MalformedException.class);
    }
  }

  static LocalSnapshot<BranchState, Transfer> part(int transfers) {
    SortedMap<String, List<Transfer>> channels = new TreeMap<>();
    channels.put("B", List.of());
    channels.put("C", transfers(transfers));
    return new LocalSnapshot<>(ID, "A", new BranchState(812), channels);
  }

  private static List<Transfer> transfers(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> new Transfer(i)).toList();
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "3, 1", "100000, 6"})
  void aLargeBranchSnapshotIsSentInParts(int transfers, int frames) throws MalformedException {
    List<Reply> replies = BankReplies.returnSnapshot(part(transfers));
    assertThat(replies.size()).isEqualTo(frames);
    Fragments parts = new Fragments();
    byte[] whole = null;
    for (Reply reply : replies.reversed()) {
      assertThat(reply.getSerializedSize()).isLessThan(60 * 1024);
      ReturnSnapshot returned = BankReplies.parse(reply.toByteArray()).getReturnSnapshot();
      assertThat(returned.getSnapshot()).isEqualTo("A.1.7");
      assertThat(whole).isNull();
      whole =
          parts.add(
              returned.getFragment(), returned.getFragments(), returned.getData().toByteArray());
    }
    assertThat(whole).isNotNull();
    if (whole != null) {
      BranchSnapshot branch = Untrusted.parse(BranchSnapshot.parser(), whole);
      assertThat(branch.getBalance()).isEqualTo(812);
      assertThat(branch.getIncomingList()).extracting(Incoming::getFrom).containsExactly("B", "C");
      assertThat(branch.getIncoming(1).getAmountsCount()).isEqualTo(transfers);
    }
  }
}
