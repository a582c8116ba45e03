package cutline.bank.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.MemoryBank;
import cutline.bank.RawConnection;
import cutline.bank.config.BankDefinition;
import cutline.bank.member.EventSubscriptions;
import cutline.bank.wire.Events;
import cutline.bank.wire.Observe;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Identity;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Ticker;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventFetcherTest {

  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Request OBSERVE =
      Request.newBuilder().setObserve(Observe.getDefaultInstance()).build();

  private final MemoryBank branches = new MemoryBank("A", "B", "C");
  private final BankDefinition bank = branches.of(3_000);
  private final Seen seen = new Seen();

  @AfterEach
  void close() {
    branches.close();
  }

  private static final class Seen implements EventFetcher.Sink {

    final List<String> beginnings = new ArrayList<>();
    final List<Long> recorded = new ArrayList<>();
    final List<Long> addedUp = new ArrayList<>();
    final List<String> reasons = new ArrayList<>();
    long transfers;
    int answers;
    private long balance;

    @Override
    public void started(long dollars, long epoch, @Nullable SnapshotId restored) {
      beginnings.add("epoch %d, snapshot %s".formatted(epoch, restored));
      balance = dollars;
    }

    @Override
    public void resumed() {
      answers++;
    }

    @Override
    public void event(LocalEvent event) {
      switch (event.details()) {
        case EventDetails.Send _, EventDetails.Receive _ -> {
          balance += event.details().change();
          transfers++;
          assertThat(event.details().balance()).isEqualTo(balance);
        }
        case EventDetails.RecordState state -> {
          recorded.add(state.balance());
          addedUp.add(balance);
        }
        case EventDetails.Restore(String snapshot, Long after) -> {
          beginnings.add("back to " + snapshot);
          balance = Objects.requireNonNull(after);
        }
        default -> {}
      }
    }

    @Override
    public void unreachable(String reason) {
      reasons.add("away: " + reason);
    }

    @Override
    public void refused(String reason) {
      reasons.add("refused: " + reason);
    }
  }

  private EventFetcher watch(BankDefinition of) {
    return watch(of, branches.transport("watcher"));
  }

  private EventFetcher watch(BankDefinition of, Transport transport) {
    return new EventFetcher(of.address(), "A", transport, Ticker.system(), seen);
  }

  private void fetchUntil(EventFetcher watch, BooleanSupplier enough) throws InterruptedException {
    long deadline = System.nanoTime() + MemoryBank.TIMEOUT.toNanos();
    while (!enough.getAsBoolean()) {
      assertThat(System.nanoTime()).as("in time").isLessThan(deadline);
      if (!watch.fetch(MemoryBank.TIMEOUT)) {
        watch.pause(Duration.ofMillis(1));
      }
    }
  }

  private static void pauseUntil(EventFetcher watch, BooleanSupplier enough)
      throws InterruptedException {
    long deadline = System.nanoTime() + MemoryBank.TIMEOUT.toNanos();
    while (!enough.getAsBoolean()) {
      assertThat(System.nanoTime()).as("in time").isLessThan(deadline);
      watch.pause(Duration.ofMillis(1));
    }
  }

  @Test
  void everyEventIsObservedFromTheStart() throws Exception {
    branches.take(bank, 1);
    try (EventFetcher watch = watch(bank);
        BankConnection connection = branches.connection(bank, MemoryBank.TIMEOUT)) {
      fetchUntil(watch, () -> seen.transfers > 50);
      connection.snapshot("B", null);
      fetchUntil(watch, () -> seen.recorded.size() == 1);
      connection.snapshot("A", null);
      fetchUntil(watch, () -> seen.recorded.size() == 2 && seen.transfers > 200);
    }
    assertThat(seen.addedUp).isEqualTo(seen.recorded);
    assertThat(seen.beginnings).containsExactly("epoch 0, snapshot null");
    assertThat(seen.reasons).isEmpty();
  }

  @Test
  void observationContinuesAfterARestore() throws Exception {
    branches.take(bank, 1);
    try (EventFetcher watch = watch(bank);
        BankConnection connection = branches.connection(bank, MemoryBank.TIMEOUT)) {
      SnapshotId snapshot = connection.snapshot("A", null).snapshot().id();
      assertThat(snapshot).isNotNull();
      fetchUntil(watch, () -> seen.transfers > 10);
      if (snapshot != null) {
        connection.restore("B", snapshot, MemoryBank.TIMEOUT);
      }
      fetchUntil(watch, () -> seen.beginnings.size() == 2);
      assertThat(seen.beginnings).last().isEqualTo("back to " + snapshot);
      int before = seen.recorded.size();
      connection.snapshot("C", null);
      fetchUntil(watch, () -> seen.recorded.size() > before);
      try (EventFetcher later = watch(bank)) {
        fetchUntil(later, () -> seen.beginnings.size() == 3);
      }
      assertThat(seen.beginnings).last().isEqualTo("epoch 1, snapshot " + snapshot);
    }
    assertThat(seen.addedUp).isEqualTo(seen.recorded);
  }

  @Test
  void aKilledMemberIsObservedAnewAfterItsRestart() throws Exception {
    branches.take(bank, 1);
    try (EventFetcher watch = watch(bank)) {
      fetchUntil(watch, () -> seen.transfers > 10);
      branches.kill("A");
      watch.fetch(SHORT);
      assertThat(seen.reasons).last().asString().startsWith("away: no answer from A");
      branches.restart("A");
      fetchUntil(watch, () -> seen.beginnings.size() == 2);
    }
  }

  /** The member sends each event only once, so ignoring a late answer would lose events. */
  @Test
  void lateAnswersAreAccepted() throws Exception {
    branches.take(bank, 1);
    SlowTransport slow = new SlowTransport(branches.transport("watcher"));
    try (EventFetcher watch = watch(bank, slow);
        BankConnection connection = branches.connection(bank, MemoryBank.TIMEOUT)) {
      fetchUntil(watch, () -> seen.transfers > 10);
      for (int stall = 1; stall <= 3; stall++) {
        slow.hold();
        int before = seen.answers;
        watch.fetch(SHORT);
        watch.fetch(SHORT);
        assertThat(seen.reasons).hasSize(2 * stall);
        assertThat(seen.answers).isEqualTo(before);
        slow.release();
        pauseUntil(watch, () -> seen.answers > before);
        int recorded = stall;
        connection.snapshot("A", null);
        fetchUntil(watch, () -> seen.recorded.size() == recorded);
      }
    }
    assertThat(seen.addedUp).isEqualTo(seen.recorded);
    assertThat(seen.beginnings).hasSize(1);
  }

  @Test
  void onlyMembersOfTheBankAreObserved() throws Exception {
    try (EventFetcher watch = watch(bank)) {
      watch.fetch(MemoryBank.TIMEOUT);
      assertThat(seen.reasons).containsExactly("refused: A is not part of a bank yet");
    }
    branches.take(bank, 1);
    try (EventFetcher watch = watch(branches.of(4_000))) {
      watch.fetch(MemoryBank.TIMEOUT);
    }
    assertThat(seen.reasons).last().isEqualTo("refused: A is part of another bank");
    assertThat(seen.beginnings).isEmpty();
  }

  @Test
  void oneIdentityCannotTakeAllPlaces() throws Exception {
    branches.take(bank, 1);
    Identity bob = new Identity(Set.of("bob"), Set.of());
    MemoryNetwork proven = new MemoryNetwork();
    proven.listen(
        "A",
        connection ->
            branches
                .server("A")
                .acceptor()
                .accepted(
                    (Connection)
                        Proxy.newProxyInstance(
                            Connection.class.getClassLoader(),
                            new Class<?>[] {Connection.class},
                            (_, method, arguments) ->
                                method.getName().equals("identity")
                                    ? bob
                                    : method.invoke(connection, arguments))));
    try (RawConnection first = new RawConnection(proven.transport("bob"), "A");
        RawConnection second = new RawConnection(proven.transport("bob"), "A");
        RawConnection third = new RawConnection(proven.transport("bob"), "A");
        RawConnection other = new RawConnection(branches.transport("asker"), "A")) {
      assertThat(first.ask(OBSERVE).getEvents().hasStart()).isTrue();
      assertThat(second.ask(OBSERVE).getEvents().hasStart()).isTrue();
      assertThat(third.ask(OBSERVE).getRefused().getCode()).isEqualTo(Refused.Code.BUSY);
      assertThat(other.ask(OBSERVE).getEvents().hasStart()).isTrue();
    }
  }

  @Test
  void theNumberOfObserversIsLimited() throws Exception {
    branches.take(bank, 1);
    List<RawConnection> askers = new ArrayList<>();
    try {
      for (int asker = 0; asker < EventSubscriptions.MAX_SUBSCRIPTIONS; asker++) {
        askers.add(new RawConnection(branches.transport("asker"), "A"));
        assertThat(askers.getLast().ask(OBSERVE).getEvents().hasStart()).isTrue();
      }
      askers.add(new RawConnection(branches.transport("asker"), "A"));
      Reply reply = askers.getLast().ask(OBSERVE);
      assertThat(reply.getRefused().getCode()).isEqualTo(Refused.Code.BUSY);
      assertThat(reply.getRefused().getReason())
          .isEqualTo("4 connections are already observing A (the maximum)");
      askers.getFirst().close();
      while (!askers.getLast().ask(OBSERVE).getEvents().hasStart()) {
        Thread.onSpinWait();
      }
    } finally {
      askers.forEach(RawConnection::close);
    }
  }

  private static Reply observations(Consumer<Events.Builder> change) {
    Events.Builder events = Events.newBuilder();
    change.accept(events);
    return Reply.newBuilder().setEvents(events).build();
  }

  private Reply beginning(String restored, long balance) {
    return observations(builder ->
        builder.getStartBuilder().setBank(bank.id()).setBalance(balance).setRestored(restored));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"type\":\"kill\"}",
        "{\"at\":1,\"type\":\"steal\"}",
        "{\"at\":1,\"type\":\"connect\",\"peer\":\"X\"}",
        "{\"at\":1,\"type\":\"complete\",\"snapshot\":\"\\u001b[2J\"}",
        "{\"at\":1,\"type\":\"send\",\"to\":\"B\",\"message\":\"0.1\",\"amount\":0}",
        "{\"at\":1,\"type\":\"send\",\"to\":\"B\",\"message\":\"0.1\",\"amount\":3001}",
        "{\"at\":1,\"type\":\"record\",\"snapshot\":\"A.1.1\",\"balance\":-1}",
        "{\"at\":1,\"type\":\"restore\",\"snapshot\":\"A.1.1\",\"balance\":3001}",
        "{\"schema\":\"cutline.observations/1\",\"processes\":[\"A\"],\"process\":\"A\"}"
      })
  void malformedLinesAreRejected(String line) throws Exception {
    try (EventFetcher watch = watch(bank)) {
      watch.handle(beginning("", 1_000));
      assertThatThrownBy(() -> watch.handle(observations(builder -> builder.addLines(line))))
          .isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void malformedBeginningsAreRejected() {
    try (EventFetcher watch = watch(bank)) {
      for (Reply wrong :
          List.of(
              beginning("", -1),
              beginning("", 3_001),
              beginning("no snapshot", 1_000),
              beginning("X.1.1", 1_000))) {
        assertThatThrownBy(() -> watch.handle(wrong)).isInstanceOf(MalformedException.class);
      }
    }
    assertThat(seen.beginnings).isEmpty();
  }
}
