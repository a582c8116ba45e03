package cutline.bank.domain;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.ChannelOrder;
import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.Sender;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The bank's rules for one branch or client: its balance, and how it sends and receives money. The
 * runtime calls these methods one at a time, and commits each call's changes together with the
 * transfers that it sent. Amounts are whole dollars. The numbers B5 to C2 refer to
 * docs/requirements.md.
 */
public final class BankApplication implements EngineApplication<BranchState, Transfer> {

  /** Maximum number of transfers per tick, so that other work gets its turn. */
  private static final int MAX_TRANSFERS_PER_TICK = 512;

  /**
   * On an overloaded machine, making up for all missed transfers would make each tick longer than
   * the last. So a member falls behind its schedule by at most this many nanoseconds.
   */
  private static final long MAX_LAG = 20_000_000;

  /** How long to wait after a failed attempt to send money, in nanoseconds. */
  private static final long RETRY_DELAY = 100_000;

  /**
   * Maximum number of automatic transfers in flight, across all channels. A higher limit would not
   * make money arrive sooner, but would slow down snapshots.
   */
  private static final int MAX_IN_FLIGHT = 1_024;

  private static final int MIN_PER_CHANNEL = 16;

  private static final long UNPLANNED = AT_ONCE;

  private final String name;
  private final List<String> others;
  private final boolean onlyToConnected;
  private final long total;
  private final RandomGenerator random;
  private final @Nullable TransferListener listener;
  private final @Nullable Ledger ledger;

  private TrafficSettings traffic;
  private long balance;
  private long sent;
  private long received;
  private boolean started;
  private boolean paused;

  private long nextTransfer = UNPLANNED;

  /**
   * Creates the member {@code name} with its opening balance.
   *
   * @param listener learns of each transfer once it is durable; {@code null} if nobody needs to
   * @param keepsLedger whether to number the transfers, for an audit with the {@link Ledger}
   */
  public BankApplication(
      String name,
      Bank bank,
      TrafficSettings traffic,
      RandomGenerator random,
      @Nullable TransferListener listener,
      boolean keepsLedger,
      ChannelOrder order) {
    this.name = name;
    this.others = bank.names();
    this.others.remove(name);
    this.onlyToConnected = bank.mode() == Bank.Mode.CLIENTS;
    this.total = bank.total();
    this.balance = bank.openingBalance(name);
    this.traffic = traffic;
    this.random = random;
    this.listener = listener;
    this.ledger = keepsLedger ? new Ledger(order) : null;
  }

  /**
   * Starts the automatic transfers, unless they have already started.
   *
   * @param now the monotonic time in nanoseconds, on the same clock as in {@link #tick}
   */
  public void start(long now) {
    if (!started) {
      started = true;
      plan(now);
    }
  }

  private void plan(long now) {
    nextTransfer = now + traffic.schedule().drawInterval(random);
  }

  public boolean isStarted() {
    return started;
  }

  /** Pauses or resumes the automatic transfers. A paused member still accepts money. */
  public void pause(boolean pause) {
    paused = pause;
    nextTransfer = UNPLANNED;
  }

  public boolean isPaused() {
    return paused;
  }

  public TrafficSettings traffic() {
    return traffic;
  }

  /** The new delay does not apply to money already in flight. */
  public void setTraffic(TrafficSettings changed) {
    traffic = changed;
    nextTransfer = UNPLANNED;
  }

  /** Returns this member's balance, in dollars. */
  public long balance() {
    return balance;
  }

  /** Returns the number of transfers sent since this object was created. */
  public long sent() {
    return sent;
  }

  /** Returns the number of transfers received since this object was created. */
  public long received() {
    return received;
  }

  /** Returns {@code null} if this member keeps no ledger. */
  public @Nullable Ledger ledger() {
    return ledger;
  }

  /**
   * Sends money to another member.
   *
   * @param amount from $1 to the balance
   * @return empty if the money is in flight; otherwise, why nothing was sent
   */
  public Optional<TransferRefusal> transfer(String to, long amount, Sender<Transfer> sender) {
    return mistake(to, amount)
        .or(() -> refusal(to, amount, sender))
        .or(() -> send(to, amount, sender));
  }

  /**
   * The debit and the message are committed together, so that a crash can't lose or create money.
   */
  private Optional<TransferRefusal> send(String to, long amount, Sender<Transfer> sender) {
    long number = ledger == null ? 0 : ledger.next(to, sender);
    try {
      sender.send(to, new Transfer(amount, number));
    } catch (EngineRefusedException e) {
      return Optional.of(new TransferRefusal.NotNow(String.valueOf(e.getMessage())));
    }
    if (ledger != null) {
      ledger.sent(to, sender);
    }
    balance -= amount;
    sent++;
    if (listener != null) {
      long after = balance;
      sender.afterCommit(() -> listener.sent(to, amount, after));
    }
    return Optional.empty();
  }

  /** Returns why this transfer could never be made. Any thread may call this. */
  public Optional<TransferRefusal> mistake(String to, long amount) {
    if (amount < 1) {
      return Optional.of(new TransferRefusal.InvalidAmount(amount));
    }
    if (to.equals(name)) {
      return Optional.of(new TransferRefusal.ToItself(to));
    }
    return others.contains(to)
        ? Optional.empty()
        : Optional.of(new TransferRefusal.UnknownBranch(to));
  }

  private Optional<TransferRefusal> refusal(String to, long amount, Sender<Transfer> sender) {
    if (onlyToConnected && !sender.isConnected(to)) {
      return Optional.of(new TransferRefusal.NotConnected(to));
    }
    return amount > balance
        ? Optional.of(new TransferRefusal.InsufficientFunds(balance, amount))
        : Optional.empty();
  }

  @Override
  public Optional<String> rejectionReason(String from, Transfer transfer) {
    return transfer.amount() <= total - balance
        ? Optional.empty()
        : Optional.of(
            "a transfer of $%,d would raise the balance of $%,d above the bank's total of $%,d"
                .formatted(transfer.amount(), balance, total));
  }

  @Override
  public void deliver(String from, Transfer transfer, Sender<Transfer> sender) {
    balance = Math.addExact(balance, transfer.amount());
    if (ledger != null) {
      ledger.applied(from, transfer.number(), sender);
    }
    received++;
    if (listener != null) {
      long after = balance;
      sender.afterCommit(() -> listener.received(from, transfer.amount(), after));
    }
  }

  /** B5 and C2: makes the automatic transfers that the {@link TransferSchedule} says are due. */
  @Override
  public void tick(long now, Sender<Transfer> sender) {
    if (!isActive()) {
      return;
    }
    if (nextTransfer == UNPLANNED) {
      plan(now);
    }
    nextTransfer = Math.max(nextTransfer, now - MAX_LAG);
    boolean couldSend = true;
    for (int turn = 0; turn < MAX_TRANSFERS_PER_TICK && couldSend && nextTransfer <= now; turn++) {
      couldSend = !traffic.schedule().drawTransfer(random) || transferAtRandom(sender);
      nextTransfer += traffic.schedule().drawInterval(random);
    }
    nextTransfer = Math.max(nextTransfer, couldSend ? now : now + RETRY_DELAY);
  }

  private boolean isActive() {
    return started && !paused && !others.isEmpty();
  }

  /** Sends a random amount to a random member, and returns whether that was possible. */
  private boolean transferAtRandom(Sender<Transfer> sender) {
    long max = Math.min(balance, traffic.maxAmount());
    if (max < 1) {
      return false;
    }
    String to = receiverWithRoom(random.nextInt(others.size()), sender);
    return to != null && send(to, random.nextLong(max) + 1, sender).isEmpty();
  }

  /**
   * Money for a member that is down would pile up until the others have none left. So this returns
   * the first connected member whose channel has room, from index {@code first}; {@code null} if
   * none.
   */
  private @Nullable String receiverWithRoom(int first, Sender<Transfer> sender) {
    int max = Math.max(MIN_PER_CHANNEL, MAX_IN_FLIGHT / others.size());
    for (int i = 0; i < others.size(); i++) {
      String to = others.get((first + i) % others.size());
      if (sender.isConnected(to) && sender.inTransit(to) < max) {
        return to;
      }
    }
    return null;
  }

  @Override
  public long nextTick() {
    return isActive() ? nextTransfer : NEVER;
  }

  /** B8: returns what a snapshot records of this member. The runtime records the channels. */
  @Override
  public BranchState capture() {
    return new BranchState(balance);
  }

  @Override
  public void restore(BranchState state) {
    balance = state.balance();
  }
}
