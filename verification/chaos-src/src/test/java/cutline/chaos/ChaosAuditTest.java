package cutline.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import cutline.bank.client.Client;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.BankConnection;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.TransferSchedule;
import cutline.bank.member.MemberCallbacks;
import cutline.bank.member.MemberEnvironment;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Status;
import cutline.cli.testing.SocketBank;
import cutline.core.ChannelOrder;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.Warning;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Ticker;
import cutline.runtime.wire.Frame;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that the audit finds a bug that changes neither the total nor the number of messages. */
class ChaosAuditTest {

  private static final int TRANSFERS = 10;

  private final MemoryNetwork network = new MemoryNetwork();
  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong nonces = new AtomicLong();
  private final BankDefinition bank =
      BankDefinition.ofClients(
          List.of(new Member("A", "memory", 1), new Member("B", "memory", 2)),
          List.of(100L, 100L),
          new TrafficSettings(
              new TransferSchedule.Regular(Duration.ofDays(1), 0), DurationRange.NONE, 1, 1));

  @AfterEach
  void close() {
    executor.shutdownNow();
  }

  private Client start(String name, Bug bug) throws Exception {
    Client process =
        new Client(
            name,
            bank,
            new MemberEnvironment(
                _ -> bug.in(network.transport(name)),
                ChannelOrder.FIFO,
                new MemoryStore(),
                Ticker.system(),
                Clock.systemUTC(),
                executor,
                nonces::incrementAndGet,
                new Silence(),
                false,
                true));
    Transport.Acceptor acceptor = process.start();
    network.listen(name, connection -> acceptor.accepted(bug.in(connection)));
    return process;
  }

  private ChaosAudit audit(Bug bug) throws Exception {
    try (Client a = start("A", bug);
        Client _ = start("B", new Bug(0));
        BankConnection connection =
            new BankConnection(
                bank.address(),
                network.transport("asker"),
                SocketBank.TIMEOUT,
                Ticker.system(),
                Clock.systemUTC(),
                nonces.incrementAndGet())) {
      await()
          .atMost(SocketBank.TIMEOUT)
          .until(() -> a.status().get().peers().getFirst().isConnected());
      for (int transfer = 0; transfer < TRANSFERS; transfer++) {
        assertThat(a.transfer("B", 1).get()).isEmpty();
      }
      SequencedMap<String, Status> statuses;
      do {
        statuses = connection.statuses(SocketBank.TIMEOUT, true);
      } while (peer(statuses, "A").getUnacknowledgedTransfers() > 0
          || peer(statuses, "B").getMessagesReceived() < TRANSFERS);
      // The message counters are correct despite the bug, so the audit can't rely on them.
      assertThat(peer(statuses, "A").getMessagesSent()).isEqualTo(TRANSFERS);
      assertThat(peer(statuses, "B").getMessagesReceived()).isEqualTo(TRANSFERS);
      return ChaosAudit.of(bank.names(), statuses);
    }
  }

  private static Peer peer(SequencedMap<String, Status> statuses, String name) {
    return Objects.requireNonNull(statuses.get(name)).getPeers(0);
  }

  @Test
  void findsNothingWithoutABug() throws Exception {
    ChaosAudit audit = audit(new Bug(0));
    assertThat(audit.transfers()).isEqualTo(TRANSFERS);
    assertThat(audit.lost()).isZero();
    assertThat(audit.duplicated()).isZero();
    assertThat(audit.silent()).isEmpty();
  }

  @Test
  void findsATransferThatReplacedAnother() throws Exception {
    ChaosAudit audit = audit(new Bug(5));
    // The total is correct despite the bug, so the audit can't rely on it.
    assertThat(audit.finalTotal()).isEqualTo(BigInteger.valueOf(bank.total()));
    assertThat(audit.transfers()).isEqualTo(TRANSFERS);
    assertThat(audit.lost()).isEqualTo(1);
    assertThat(audit.duplicated()).isEqualTo(1);
  }

  @Test
  void findsThatTheLastTransferIsMissing() throws Exception {
    ChaosAudit audit = audit(new Bug(TRANSFERS));
    assertThat(audit.lost()).isEqualTo(1);
    assertThat(audit.duplicated()).isEqualTo(1);
  }

  private static final class Silence implements MemberCallbacks {

    @Override
    public void warning(Warning warning) {}

    @Override
    public void halted(HaltCause cause, String reason) {}
  }

  /** Replaces one transfer with a copy of the transfer before it. */
  private static final class Bug {

    private final int victim;
    private final AtomicInteger messages = new AtomicInteger();
    private Frame before = Frame.getDefaultInstance();

    /**
     * Creates a bug that replaces transfer number {@code victim}, counted from 1, or no transfer if
     * {@code victim} is 0.
     */
    Bug(int victim) {
      this.victim = victim;
    }

    Transport in(Transport transport) {
      return (peer, dialer) ->
          transport.dial(
              peer,
              new Transport.Dialer() {
                @Override
                public Transport.Receiver connected(Connection connection) {
                  return dialer.connected(in(connection));
                }

                @Override
                public void failed(DialFailure failure) {
                  dialer.failed(failure);
                }
              });
    }

    Connection in(Connection connection) {
      return new Connection() {
        @Override
        public void send(List<byte[]> frames) {
          connection.send(frames.stream().map(Bug.this::changed).toList());
        }

        @Override
        public void limitUnread(int bytes) {
          connection.limitUnread(bytes);
        }

        @Override
        public void pauseReading() {
          connection.pauseReading();
        }

        @Override
        public void resumeReading() {
          connection.resumeReading();
        }

        @Override
        public void close() {
          connection.close();
        }

        @Override
        public String remote() {
          return connection.remote();
        }
      };
    }

    private synchronized byte[] changed(byte[] bytes) {
      Frame frame;
      try {
        frame = Frame.parseFrom(bytes);
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
      if (!frame.getEntry().hasMessage()) {
        return bytes;
      }
      Frame last = before;
      before = frame;
      if (messages.incrementAndGet() != victim) {
        return bytes;
      }
      Frame.Builder wrong = frame.toBuilder();
      wrong.getEntryBuilder().setMessage(last.getEntry().getMessage());
      return wrong.build().toByteArray();
    }
  }
}
