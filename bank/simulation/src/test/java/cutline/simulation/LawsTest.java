package cutline.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.domain.Bank;
import cutline.bank.domain.Transfer;
import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.core.Topology;
import cutline.runtime.Sender;
import cutline.runtime.listener.Warning;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Breaks every law on purpose, to show that the simulation really checks it. */
class LawsTest {

  private static final int SEEDS = 500;

  private final Topology topology = Topology.complete(List.of("A", "B"), ChannelOrder.FIFO);
  private final Oracle oracle = new Oracle(topology, List.of(100L, 50L));

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void everyLawCanBeBroken(Law law) {
    switch (law) {
      case MONEY_CONSERVED -> breakWithUnexplainedMoney();
      case SNAPSHOT_EXACT -> breakWithWrongTotal();
      case CUT_CONSISTENT -> find(law, Bug.STATE_RECORDED_LATE);
      case CHANNEL_STATE_EXACT -> find(law, Bug.CHANNELS_NOT_RECORDED);
      case MARKER_COUNT_EXACT -> find(law, Bug.WHITE_COUNT_OFF_BY_ONE);
      case APPLIED_ONCE -> find(law, Bug.NO_DEDUPLICATION);
      case CALL_WHOLE -> breakWithCallThatIsNotUndone();
      case CHANNEL_COMPLETE -> find(law, Bug.FIFO_BROKEN);
      case DURABLE_BEFORE_SENT -> find(law, Bug.EMIT_BEFORE_COMMIT);
      case STORE_CURRENT -> find(law, Bug.START_NOT_CHECKED);
      case RESTORE_EXACT -> breakWithRestoreOfUnknownState();
      case SNAPSHOT_RESTORABLE -> find(law, Bug.RESTORE_ERASES_UNDECIDED);
      case KEYED_STATE_EXACT -> breakWithKeyedStateThatIsNotUndone();
      case SNAPSHOT_ENDS -> find(law, Bug.EMIT_BEFORE_COMMIT);
      case SNAPSHOT_COMPLETES -> find(law, Bug.BALANCE_APART_FROM_CURSOR);
      case ID_UNIQUE -> find(law, Bug.ID_REUSED);
      case NO_FALSE_ALARM -> find(law, Bug.MARKER_OVERTAKES_MONEY);
      case NO_RECORDING_LEFT -> find(law, Bug.ABORT_FORGOTTEN);
      case MEMORY_BOUNDED -> find(law, Bug.OUTBOX_NEVER_TRUNCATED);
      case COMES_TO_REST -> breakWithEndlessWork();
      case NO_BUG -> breakWithException();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "OUTDATED_STATE, DURABLE_BEFORE_SENT",
    "WRONG_IDENTITY, NO_FALSE_ALARM",
    "SNAPSHOT_EXPIRED, NO_FALSE_ALARM",
    "UNLISTED_REQUESTS, NO_FALSE_ALARM",
    "SNAPSHOT_FAILED, NO_FALSE_ALARM"
  })
  void aWarningBreaksItsLawWhateverItsWording(Warning.Kind kind, Law law) {
    Plan plan = Planner.plan(1, Fault.parse("none"), ChannelMode.FIFO);
    SimulatedWorld world = new SimulatedWorld(plan, BugInjector.NONE, null);
    ProcessListener listener = new ProcessListener(world, world.processes.getFirst());
    assertBroken(law, "reworded", () -> listener.warning(new Warning(kind, "reworded")));
  }

  private static void find(Law law, Bug bug) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Plan plan = Planner.plan(seed, Fault.parse("all"), ChannelMode.FIFO);
      BrokenLaw violation = SimulatedWorld.run(plan, bug.plant(), null).broken();
      if (violation != null && violation.law() == law) {
        return;
      }
    }
    throw new AssertionError("%s within %d schedules with %s".formatted(law, SEEDS, bug));
  }

  private static void assertBroken(Law law, String sentence, ThrowingCallable check) {
    assertThatThrownBy(check)
        .isInstanceOfSatisfying(
            BrokenLaw.Found.class,
            found -> assertThat(found.what).isEqualTo(new BrokenLaw(law, sentence)));
  }

  /** Sends nothing, and never undoes a change to its keyed state. */
  private static final class SilentSender implements Sender<TracedTransfer> {

    private final Map<String, Object> entries = new TreeMap<>();

    @Override
    public void send(String to, TracedTransfer message) {}

    @Override
    public int unacknowledged(String to) {
      return 0;
    }

    @Override
    public boolean isConnected(String to) {
      return true;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
      return (SortedMap<String, V>) entries;
    }

    @Override
    public void afterCommit(Runnable action) {}
  }

  private TracedBranch branchWith(long balance) {
    LinkedHashMap<String, Long> opening = new LinkedHashMap<>();
    opening.put("A", balance);
    opening.put("B", 50L);
    return new TracedBranch(0, new Bank(Bank.Mode.CONTROLLER, opening), oracle);
  }

  private static Operation.Pay transfer(Operation.Manner manner) {
    return new Operation.Pay(0, "A", "B", 10, manner);
  }

  private void breakWithCallThatIsNotUndone() {
    TracedBranch branch = branchWith(100);
    TracedState before = branch.capture();
    for (int time = 0; time < 2; time++) {
      assertThatThrownBy(
              () -> branch.pay(transfer(Operation.Manner.ACTION_THROWS), new SilentSender()))
          .isInstanceOf(TracedBranch.Thrown.class);
      assertBroken(
          Law.CALL_WHOLE,
          "A kept changes from a call in which its application threw an exception",
          branch::capture);
      branch.restore(before);
      assertThat(branch.capture()).isSameAs(before);
    }
  }

  private void breakWithKeyedStateThatIsNotUndone() {
    TracedBranch branch = branchWith(100);
    TracedState before = branch.capture();
    SilentSender sender = new SilentSender();
    assertThatThrownBy(() -> branch.pay(transfer(Operation.Manner.ACTION_THROWS), sender))
        .isInstanceOf(TracedBranch.Thrown.class);
    branch.restore(before);
    assertBroken(
        Law.KEYED_STATE_EXACT,
        "A has the keyed state {0=two} instead of {}",
        () -> branch.checkKeyedState(sender));
  }

  private void breakWithUnexplainedMoney() {
    TracedBranch branch = branchWith(101);
    SilentSender sender = new SilentSender();
    String wrong = "A has $%d, but its transfers add up to $%d";
    assertBroken(Law.MONEY_CONSERVED, wrong.formatted(101, 100), branch::capture);
    assertBroken(
        Law.MONEY_CONSERVED,
        wrong.formatted(91, 90),
        () -> branch.pay(transfer(Operation.Manner.PLAIN), sender));
    TracedTransfer message = oracle.sending(1, 0, new Transfer(5), Operation.Manner.PLAIN);
    oracle.sent(message);
    assertBroken(
        Law.MONEY_CONSERVED, wrong.formatted(96, 95), () -> branch.deliver("B", message, sender));
  }

  private void breakWithRestoreOfUnknownState() {
    assertBroken(
        Law.RESTORE_EXACT,
        "A restored a state with $93 that no requested snapshot contains",
        () -> oracle.restored(0, TracedState.first(2, 0, 2, 93)));
  }

  @Test
  void missingMoneyIsNoticedAtTheEnd() {
    TracedState poorer = TracedState.first(2, 0, 2, 93);
    oracle.complete.add(snapshot(List.of(poorer, oracle.first(1)), new TreeMap<>()));
    oracle.mayBeRestored(new SnapshotId("A", 1, 1));
    oracle.atRest();
    oracle.restored(0, poorer);
    assertBroken(
        Law.MONEY_CONSERVED,
        "everything has settled, but the balances add up to $143 instead of $150",
        oracle::atRest);
  }

  private SnapshotResult<TracedState, TracedTransfer> snapshot(
      List<TracedState> moments, SortedMap<Channel, List<TracedTransfer>> channels) {
    SortedMap<String, TracedState> states = new TreeMap<>();
    for (int process = 0; process < moments.size(); process++) {
      states.put(topology.name(process), moments.get(process));
    }
    return new SnapshotResult<>(
        new SnapshotId("A", 1, 1), "A", SnapshotStatus.COMPLETE, null, states, channels, 2);
  }

  private void check(SnapshotResult<TracedState, TracedTransfer> snapshot) {
    SnapshotCheck.check(oracle, snapshot, requireNonNull(snapshot.id()));
  }

  private void breakWithWrongTotal() {
    SnapshotResult<TracedState, TracedTransfer> right =
        snapshot(List.of(oracle.first(0), oracle.first(1)), new TreeMap<>());
    check(right);
    SnapshotResult<TracedState, TracedTransfer> wrong =
        snapshot(List.of(oracle.first(0), TracedState.first(2, 1, 2, 49)), new TreeMap<>());
    assertBroken(
        Law.SNAPSHOT_EXACT,
        "snapshot A.1.1 adds up to $149, but the total is $150",
        () -> check(wrong));
  }

  @Test
  void moneyOnAChannelThatDoesNotExistIsNoticed() {
    TracedTransfer message = oracle.sending(0, 1, new Transfer(5), Operation.Manner.PLAIN);
    SortedMap<Channel, List<TracedTransfer>> channels = new TreeMap<>();
    channels.put(new Channel("A", "C"), List.of(message));
    assertBroken(
        Law.SNAPSHOT_EXACT,
        "snapshot A.1.1 adds up to $155, but the total is $150",
        () -> check(snapshot(List.of(oracle.first(0), oracle.first(1)), channels)));
  }

  @Test
  void missingOrSwappedStateIsNoticed() {
    assertBroken(
        Law.SNAPSHOT_EXACT,
        "snapshot A.1.1 has no state for B",
        () -> check(snapshot(List.of(oracle.first(0)), new TreeMap<>())));
    assertBroken(
        Law.SNAPSHOT_EXACT,
        "snapshot A.1.1 has no state for B",
        () -> check(snapshot(List.of(oracle.first(0), oracle.first(0)), new TreeMap<>())));
  }

  /** Returns the law that {@code injector} breaks in a world without any other faults. */
  private static BrokenLaw atArrivals(BugInjector injector) {
    @Nullable BrokenLaw violation =
        SimulatedWorld.run(Planner.plan(1, Fault.parse("none"), ChannelMode.FIFO), injector, null)
            .broken();
    return requireNonNull(violation);
  }

  private static void breakWithEndlessWork() {
    BrokenLaw violation =
        atArrivals(
            new BugInjector() {
              @Override
              public byte[] incomingFrame(Site site, int from, byte[] frame, boolean isDuplicate) {
                busy(site);
                return frame;
              }

              private void busy(Site site) {
                site.post(_ -> busy(site));
              }
            });
    assertThat(violation.law()).isEqualTo(Law.COMES_TO_REST);
  }

  private static void breakWithException() {
    BrokenLaw violation =
        atArrivals(
            new BugInjector() {
              @Override
              public byte[] incomingFrame(Site site, int from, byte[] frame, boolean isDuplicate) {
                throw new IllegalStateException("planted");
              }
            });
    assertThat(violation.law()).isEqualTo(Law.NO_BUG);
    assertThat(violation.sentence())
        .startsWith("unexpected exception: java.lang.IllegalStateException: planted at ");
  }
}
