package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.bank.protocol.BankCodec;
import cutline.bank.protocol.BankReplies;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Events;
import cutline.bank.wire.InFlight;
import cutline.bank.wire.InitSnapshot;
import cutline.bank.wire.ObservationStart;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.SnapshotDecided;
import cutline.bank.wire.WholeSnapshot;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.fuzz.Texts;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.time.Ticker;
import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.LocalEvent;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.provider.MethodSource;

class MessagesFuzzTest {

  private static final SnapshotId ID = new SnapshotId("A", 1, 7);
  private static final SnapshotDecided DECIDED =
      SnapshotDecided.newBuilder()
          .setSnapshot(ID.toString())
          .setStatus(SnapshotDecided.Status.INCOMPLETE)
          .build();
  private static final BankCodec CODEC = new BankCodec(1_000);
  private static final BankDefinition BANK =
      BankDefinition.ofBranches(
          1_000,
          List.of(new Member("A", "localhost", 9_091), new Member("B", "::1", 9_092)),
          TrafficSettings.irregular(
              Duration.ofMillis(2), new DurationRange(Duration.ZERO, Duration.ofMillis(15)), 9, 1));

  static Stream<byte[]> messages() {
    TreeMap<String, List<Transfer>> channels = new TreeMap<>();
    channels.put("B", List.of(new Transfer(1), new Transfer(2)));
    Reply part =
        BankReplies.returnSnapshot(new LocalSnapshot<>(ID, "A", new BranchState(5), channels))
            .getFirst();
    return Stream.of(
        Request.newBuilder()
            .setInitBranch(BankRequests.initBranch(BANK, "A"))
            .build()
            .toByteArray(),
        Request.newBuilder()
            .setInitSnapshot(InitSnapshot.newBuilder().setRequest("r").setTimeoutNanos(1))
            .build()
            .toByteArray(),
        part.toByteArray(),
        Reply.newBuilder()
            .setEvents(
                Events.newBuilder()
                    .setStart(
                        ObservationStart.newBuilder()
                            .setBank(BANK.id())
                            .setBalance(5)
                            .setRestored("A.1.7"))
                    .addLines(EventJson.line(0, 1, new EventDetails.Send("B", "0.1", 3, 2L)))
                    .addLines(EventJson.line(0, 2, new EventDetails.Connect("B"))))
            .build()
            .toByteArray(),
        WholeSnapshot.newBuilder()
            .putBalances("A", 5)
            .addInFlight(InFlight.newBuilder().setFrom("B").setTo("A").addAmounts(1).addAmounts(2))
            .build()
            .toByteArray(),
        WholeSnapshot.newBuilder().putBalances("A\u0005\n".repeat(9_000), 1).build().toByteArray(),
        CODEC.encodeMessage(new Transfer(9, 3)),
        CODEC.encodeState(new BranchState(9)));
  }

  @MethodSource("messages")
  @FuzzTest
  void bytesAreDecodedOrRejected(byte[] bytes) {
    decodeOrReject(() -> {
      Request request = BankRequests.parse(bytes);
      if (request.hasInitBranch()) {
        String you = request.getInitBranch().getYou();
        BankDefinition bank = BankRequests.bank(request.getInitBranch());
        assertThat(BankRequests.bank(BankRequests.initBranch(bank, you))).isEqualTo(bank);
      }
    });
    decodeOrReject(() -> {
      Reply reply = BankReplies.parse(bytes);
      assertThat(reply.getKindCase()).isNotEqualTo(Reply.KindCase.KIND_NOT_SET);
      try (EventFetcher watch =
          new EventFetcher(BANK.address(), "A", (_, _) -> {}, Ticker.system(), new Possible())) {
        watch.handle(reply);
      }
    });
    decodeOrReject(() -> {
      SnapshotResult<BranchState, Transfer> snapshot =
          BankReplies.snapshot(DECIDED, bytes, Set.copyOf(BANK.names()));
      if (snapshot.channels().values().stream().mapToInt(List::size).sum() < 1_000) {
        SnapshotDecided again =
            BankReplies.decided("r", new DecidedSnapshot<>(snapshot, Duration.ZERO, 0))
                .getFirst()
                .getSnapshotDecided();
        byte[] data = again.getData().toByteArray();
        assertThat(BankReplies.snapshot(again, data, Set.copyOf(BANK.names()))).isEqualTo(snapshot);
      }
    });
    decodeOrReject(() -> {
      Transfer transfer = CODEC.decodeMessage(bytes);
      assertThat(CODEC.decodeMessage(CODEC.encodeMessage(transfer))).isEqualTo(transfer);
    });
    decodeOrReject(() -> {
      BranchState state = CODEC.decodeState(bytes);
      assertThat(CODEC.decodeState(CODEC.encodeState(state))).isEqualTo(state);
    });
  }

  private static final class Possible implements EventFetcher.Sink {

    @Override
    public void started(long balance, long epoch, @Nullable SnapshotId restored) {
      assertThat(balance).isBetween(0L, BANK.total());
    }

    @Override
    public void resumed() {}

    @Override
    public void event(LocalEvent event) {
      assertThat(Math.abs(event.details().change())).isLessThanOrEqualTo(BANK.total());
      assertThat(EventJson.line(0, event.at(), event.details())).doesNotContain("\n");
    }

    @Override
    public void unreachable(String reason) {}

    @Override
    public void refused(String reason) {}
  }

  private interface Attempt {
    void run() throws MalformedException;
  }

  private static void decodeOrReject(Attempt attempt) {
    try {
      attempt.run();
    } catch (MalformedException e) {
      Texts.requireLine(e);
    }
  }
}
