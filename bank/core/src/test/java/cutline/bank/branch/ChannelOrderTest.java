package cutline.bank.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.MemoryBank;
import cutline.bank.RawConnection;
import cutline.bank.config.BankDefinition;
import cutline.bank.controller.BankConnection;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.InitBranch;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.Status;
import cutline.core.ChannelOrder;
import cutline.runtime.store.ChannelOrderException;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ChannelOrderTest {

  private static final String[] NAMES = {"A", "B", "C"};

  private static Reply ask(MemoryBank branches, InitBranch request) throws Exception {
    try (RawConnection asker = new RawConnection(branches.transport("asker"), request.getYou())) {
      return asker.ask(Request.newBuilder().setInitBranch(request).build());
    }
  }

  private static void assertRefused(Reply reply) {
    assertThat(reply.getRefused().getCode()).isEqualTo(Refused.Code.OTHER_BANK);
    assertThat(reply.getRefused().getReason()).endsWith("all members need the same transport");
  }

  private static void assertHolds(ChannelOrder stored, ThrowingCallable start) {
    assertThatThrownBy(start)
        .satisfies(thrown ->
            assertThat(thrown instanceof ChannelOrderException ? thrown : thrown.getCause())
                .isInstanceOfSatisfying(
                    ChannelOrderException.class,
                    refused -> assertThat(refused.stored()).isEqualTo(stored)));
  }

  @Test
  void snapshotsAreExactEvenIfBranchesAreKilled() throws Exception {
    try (MemoryBank branches = new MemoryBank(ChannelOrder.NON_FIFO, NAMES)) {
      BankDefinition bank = branches.of(3_001);
      branches.take(bank, 30).assertExact(30).assertMoneyInFlightIn(0.3);
      for (String name : bank.names()) {
        branches.kill(name);
        branches.restart(name);
        branches.take(bank, 5).assertExact(5);
      }
      // While a branch is down, the others are expected to warn that they can't reach it.
      assertThat(branches.warnings).allMatch(warning -> warning.contains(" cannot reach "));
    }
  }

  @Test
  void theStatusSaysWhichOrder() throws Exception {
    try (MemoryBank branches = new MemoryBank(ChannelOrder.NON_FIFO, NAMES)) {
      BankDefinition bank = branches.of(3_000);
      branches.take(bank, 1);
      assertThat(
              BankConnection.find(
                  "B", branches.transport("asker"), MemoryBank.TIMEOUT, Ticker.system()))
          .isEqualTo(bank.address());
      try (RawConnection asker = new RawConnection(branches.transport("asker"), "A")) {
        Status status =
            asker
                .ask(Request.newBuilder().setInquiry(Inquiry.getDefaultInstance()).build())
                .getStatus();
        assertThat(status.getNonFifo()).isTrue();
      }
    }
  }

  @Test
  void aBankNeedsTheNetworksOrder() throws Exception {
    try (MemoryBank branches = new MemoryBank(NAMES)) {
      BankDefinition bank = branches.of(3_000);
      InitBranch other = BankRequests.initBranch(bank.withOrder(ChannelOrder.NON_FIFO), "A");
      assertRefused(ask(branches, other));
      assertThat(branches.server("A").hasJoined()).isFalse();
      branches.take(bank, 1).assertExact(1);
      assertRefused(ask(branches, other));
      branches.take(bank, 1).assertExact(1);
    }
  }

  @Test
  void aRestartedBranchNeedsTheSameOrder() throws Exception {
    try (MemoryBank branches = new MemoryBank(NAMES)) {
      BankDefinition bank = branches.of(3_000);
      branches.take(bank, 1);
      branches.kill("A");
      branches.setOrder(ChannelOrder.NON_FIFO);
      assertHolds(ChannelOrder.FIFO, () -> branches.restart("A"));
      branches.setOrder(ChannelOrder.FIFO);
      branches.restart("A");
      branches.take(bank, 1).assertExact(1);
    }
  }

  @Test
  void aRestartedClientNeedsTheSameOrder() throws Exception {
    TrafficSettings still = TrafficSettings.irregular(Duration.ofDays(1), DurationRange.NONE, 1, 1);
    BankDefinition bank = MemoryBank.ofClients(List.of("1", "2"), List.of(5L, 5L), still);
    try (MemoryBank clients = new MemoryBank(ChannelOrder.NON_FIFO)) {
      joinAndLeave(clients, bank.withOrder(ChannelOrder.NON_FIFO));
      clients.setOrder(ChannelOrder.FIFO);
      assertHolds(ChannelOrder.NON_FIFO, () -> clients.join("1", bank));
      clients.setOrder(ChannelOrder.NON_FIFO);
      joinAndLeave(clients, bank.withOrder(ChannelOrder.NON_FIFO));
    }
  }

  private static void joinAndLeave(MemoryBank clients, BankDefinition bank) throws Exception {
    assertThat(clients.join("1", bank).status().get().balance()).isEqualTo(5);
    clients.kill("1");
  }
}
