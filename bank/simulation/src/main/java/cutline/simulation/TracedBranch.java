package cutline.simulation;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.bank.domain.Bank;
import cutline.bank.domain.BankApplication;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.core.ChannelOrder;
import cutline.runtime.EngineApplication;
import cutline.runtime.Sender;
import cutline.simulation.plan.Operation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs the bank's {@code BankApplication}, and reports every message and state to the {@link
 * Oracle}. The branch makes only the transfers in the plan, so that the {@link PlanMinimizer} can
 * leave out any of them. Every call also changes the {@link KeyedDigits}.
 */
final class TracedBranch implements EngineApplication<TracedState, TracedTransfer> {

  private static final TrafficSettings NO_TRAFFIC =
      TrafficSettings.irregular(Duration.ofDays(1), DurationRange.NONE, 1, 0);

  private final int process;
  private final BankApplication branch;
  private final Oracle oracle;
  private final Queue<Operation.Pay> dueAtNextTick = new ArrayDeque<>();

  /** The state that the runtime must restore because a call threw an exception, or {@code null}. */
  private @Nullable TracedState undoneTo;

  boolean hasThrown;

  /**
   * Whether the process has finished starting. With this flag, {@link #restore} distinguishes the
   * state saved by the last incarnation from the state in a snapshot.
   */
  boolean isRunning;

  boolean isRecovered;

  /** Whether the runtime has replaced the state since {@link #checkKeyedState} last ran. */
  boolean isUnchecked;

  TracedBranch(int process, Bank bank, Oracle oracle) {
    this.process = process;
    this.branch =
        new BankApplication(
            oracle.name(process),
            bank,
            NO_TRAFFIC,
            new SplittableRandom(process),
            null,
            false,
            ChannelOrder.FIFO);
    this.oracle = oracle;
  }

  /** An exception that the plan asks for, as opposed to one that reveals a bug. */
  static final class Thrown extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Thrown(String message) {
      super(message);
    }
  }

  void pay(Operation.Pay pay, Sender<TracedTransfer> sender) {
    TracedState before = oracle.current(process);
    KeyedDigits.advance(oracle, process, sender);
    Operation.Manner manner = pay.manner();
    if (manner == Operation.Manner.NOTED) {
      TracedState noted = oracle.current(process);
      sender.afterCommit(() -> oracle.requireDurable(noted));
      return;
    }
    try {
      branch.transfer(pay.to(), pay.amount(), new TracedSender(sender, manner));
    } catch (Thrown | IllegalArgumentException e) {
      if (manner != Operation.Manner.CODEC_THROWS && manner != Operation.Manner.TOO_LARGE) {
        throw e;
      }
    }
    oracle.requireBalance(process, branch.balance());
    if (manner == Operation.Manner.ACTION_THROWS || manner == Operation.Manner.TICK_THROWS) {
      fail(before);
    }
  }

  private void fail(TracedState before) {
    undoneTo = before;
    hasThrown = true;
    throw new Thrown("planned exception in the application of " + oracle.name(process));
  }

  void payAtNextTick(Operation.Pay pay) {
    dueAtNextTick.add(pay);
  }

  @Override
  public long nextTick() {
    return dueAtNextTick.isEmpty() ? NEVER : AT_ONCE;
  }

  @Override
  public void tick(long now, Sender<TracedTransfer> sender) {
    if (!dueAtNextTick.isEmpty()) {
      pay(dueAtNextTick.remove(), sender);
    }
  }

  @Override
  public Optional<String> rejectionReason(String from, TracedTransfer message) {
    return branch.rejectionReason(from, message.transfer());
  }

  @Override
  public void deliver(String from, TracedTransfer message, Sender<TracedTransfer> sender) {
    TracedState before = oracle.current(process);
    KeyedDigits.advance(oracle, process, sender);
    accept(from, message, sender);
    if (message.manner() == Operation.Manner.DELIVERY_THROWS && !oracle.areFailuresOver) {
      fail(before);
    }
  }

  /** Doesn't use keyed state, so a planted bug may call this while the runtime isn't in a call. */
  void accept(String from, TracedTransfer message, Sender<TracedTransfer> sender) {
    oracle.received(process, oracle.topology.index(from), message);
    branch.deliver(from, message.transfer(), new TracedSender(sender, Operation.Manner.PLAIN));
    oracle.requireBalance(process, branch.balance());
    if (message.manner() == Operation.Manner.ANSWERED) {
      answer(message, (message.amount() + 1) / 2, Operation.Manner.PLAIN, sender);
    } else if (message.manner() == Operation.Manner.SPLIT && message.amount() > 1) {
      answer(message, message.amount() / 2, Operation.Manner.SPLIT, sender);
      answer(message, (message.amount() + 1) / 2, Operation.Manner.SPLIT, sender);
    }
  }

  /** Sends money back, or to a different process if there is no channel to the sender. */
  private void answer(
      TracedTransfer message, long amount, Operation.Manner manner, Sender<TracedTransfer> sender) {
    int to =
        oracle.topology.connects(process, message.from())
            ? message.from()
            : oracle.topology.outgoing(process)[0];

    branch
        .transfer(oracle.name(to), amount, new TracedSender(sender, manner))
        .ifPresent(refusal -> {
          throw Law.CALL_WHOLE.broken(
              "%s accepted %s, but could not answer it: %s",
              oracle.name(process), oracle.describe(message), refusal);
        });
  }

  @Override
  public TracedState capture() {
    if (undoneTo != null) {
      throw Law.CALL_WHOLE.broken(
          "%s kept changes from a call in which its application threw an exception",
          oracle.name(process));
    }
    oracle.requireBalance(process, branch.capture().balance());
    return oracle.current(process);
  }

  @Override
  public void restore(TracedState state) {
    if (state == undoneTo) {
      undoneTo = null;
      oracle.undone(state);
    } else if (isRunning) {
      oracle.restored(process, state);
    } else {
      isRecovered = true;
      oracle.started(process, state);
    }
    branch.restore(new BranchState(state.balance));
    isUnchecked = true;
  }

  void checkKeyedState(Sender<TracedTransfer> sender) {
    KeyedDigits.check(oracle, process, sender);
    isUnchecked = false;
  }

  private final class TracedSender implements Sender<Transfer> {

    private final Sender<TracedTransfer> real;
    private final Operation.Manner manner;

    TracedSender(Sender<TracedTransfer> real, Operation.Manner manner) {
      this.real = real;
      this.manner = manner;
    }

    @Override
    public void send(String to, Transfer transfer) {
      TracedTransfer message = oracle.sending(process, oracle.topology.index(to), transfer, manner);
      real.send(to, message);
      oracle.sent(message);
    }

    @Override
    public int unacknowledged(String to) {
      return real.unacknowledged(to);
    }

    @Override
    public boolean isConnected(String to) {
      return real.isConnected(to);
    }

    @Override
    public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
      return real.keyedState(name, type);
    }

    @Override
    public void afterCommit(Runnable action) {
      real.afterCommit(action);
    }
  }
}
