package cutline.bench;

import static cutline.bench.KeyedBank.BRANCHES;

import cutline.bench.KeyedBank.Deposit;
import cutline.bench.KeyedBank.Totals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Recorder;

/**
 * Puts load on a {@link KeyedBank} in this JVM, and measures it. All sides of {@link
 * LibraryComparison} run this class.
 */
public final class KeyedLoad {

  /** During a snapshot, each branch sends this many deposits in every {@link #BURST_INTERVAL}. */
  private static final int BURST = 25;

  private static final Duration BURST_INTERVAL = Duration.ofMillis(10);

  /** At full speed, a branch sends this many deposits at once. */
  private static final int BATCH = 1_000;

  private static final int MAX_IN_FLIGHT = 50_000;
  private static final Duration FULL_SPEED_ROUND = Duration.ofMillis(500);
  private static final Duration LOAD_BEFORE_SNAPSHOT = Duration.ofMillis(200);
  private static final Duration COMMIT_ROUND = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  // These are static, because Flink serializes the objects that receive the deposits.
  private static final LongAdder ARRIVED = new LongAdder();
  private static final LongAdder COMMITTED = new LongAdder();
  private static final Recorder COMMIT_DELAYS = new Recorder(2);
  private static final LongAdder DOLLARS = new LongAdder();
  private static final LongAccumulator MAX_DELAY = new LongAccumulator(Math::max, 0);

  private final KeyedBank bank;
  private final int accounts;
  private final LongAdder sent = new LongAdder();
  private long dollarsBeforeSnapshot;
  private long dollarsAfterSnapshot;

  public KeyedLoad(KeyedBank bank, int accounts) {
    this.bank = bank;
    this.accounts = accounts;
  }

  public static void arrived(Deposit deposit) {
    MAX_DELAY.accumulate(System.nanoTime() - deposit.due());
    DOLLARS.add(deposit.dollars());
    ARRIVED.increment();
  }

  /** Called once a deposit is as durable as its bank makes it without a snapshot. */
  public static void committed(Deposit deposit) {
    COMMIT_DELAYS.recordValue(System.nanoTime() - deposit.due());
    COMMITTED.increment();
  }

  /** Answers each command on standard input with a number. Times are in nanoseconds. */
  public void serve() throws Exception {
    for (String command = IO.readln(); command != null; command = IO.readln()) {
      long answer =
          switch (command) {
            case "open" -> openAccounts();
            case "snapshot" -> snapshotUnderLoad(true);
            case "checkpoint" -> snapshotUnderLoad(false);
            case "pause" -> MAX_DELAY.get();
            case "messages" -> rateAtFullSpeed(0);
            case "updates" -> rateAtFullSpeed(1);
            case "sustained" -> sustainedRate();
            case "commit" -> medianCommitDelay();
            case "single" -> rateOfSingleUpdates();
            case "check" -> checkSnapshot();
            default -> throw new IllegalArgumentException("unknown command: " + command);
          };
      IO.println(answer);
    }
  }

  private long openAccounts() throws Exception {
    for (int first = 0; first < accounts; first += BRANCHES * BATCH) {
      Map<Integer, List<Deposit>> bySender =
          IntStream.range(first, Math.min(first + BRANCHES * BATCH, accounts))
              .mapToObj(account -> new Deposit(Integer.toString(account), 100, System.nanoTime()))
              .collect(
                  Collectors.groupingBy(each -> (bank.branchOf(each.account()) + 1) % BRANCHES));
      for (var batch : bySender.entrySet()) {
        send(batch.getKey(), batch.getValue());
      }
    }
    awaitIdle();
    return accounts;
  }

  private long snapshotUnderLoad(boolean isSaved) throws Exception {
    long nanos;
    try (var _ = steadyLoad()) {
      Thread.sleep(LOAD_BEFORE_SNAPSHOT);
      MAX_DELAY.reset();
      dollarsBeforeSnapshot = DOLLARS.sum();
      long start = System.nanoTime();
      if (isSaved) {
        bank.saveSnapshot();
      } else {
        bank.checkpoint();
      }
      nanos = System.nanoTime() - start;
      dollarsAfterSnapshot = DOLLARS.sum();
    }
    awaitIdle();
    return nanos;
  }

  /** A branch that was held up sends all the bursts that it has missed. */
  private Customers steadyLoad() {
    long[] due = new long[BRANCHES];
    Arrays.fill(due, System.nanoTime());
    return new Customers(
        BRANCHES,
        branch -> {
          TimeUnit.NANOSECONDS.sleep(due[branch] - System.nanoTime());
          List<Deposit> deposits = new ArrayList<>();
          for (; due[branch] <= System.nanoTime(); due[branch] += BURST_INTERVAL.toNanos()) {
            deposits.addAll(randomDeposits(branch, BURST, 1, due[branch]));
          }
          send(branch, deposits);
        });
  }

  private long rateAtFullSpeed(int dollars) throws Exception {
    return rate(
        () ->
            new Customers(
                BRANCHES,
                branch -> send(branch, randomDeposits(branch, BATCH, dollars, System.nanoTime()))),
        FULL_SPEED_ROUND);
  }

  private long rate(Supplier<Customers> load, Duration time) throws Exception {
    long before = ARRIVED.sum();
    long start = System.nanoTime();
    try (var _ = load.get()) {
      Thread.sleep(time);
    }
    await(ARRIVED, 0);
    long rate = Math.round((ARRIVED.sum() - before) * 1e9 / (System.nanoTime() - start));
    awaitIdle();
    return rate;
  }

  /** Times two updates for each account, up to the last commit, so that compactions count. */
  private long sustainedRate() throws Exception {
    int batches = Math.ceilDiv(2 * accounts, BRANCHES * BATCH);
    List<Callable<Integer>> senders =
        IntStream.range(0, BRANCHES)
            .<Callable<Integer>>mapToObj(branch -> () -> sendBatches(branch, batches))
            .toList();
    long updates = 0;
    long start = System.nanoTime();
    try (var threads = Executors.newFixedThreadPool(BRANCHES)) {
      for (var sender : threads.invokeAll(senders)) {
        updates += sender.get();
      }
    }
    await(COMMITTED, 0);
    long rate = Math.round(updates * 1e9 / (System.nanoTime() - start));
    awaitIdle();
    return rate;
  }

  private int sendBatches(int branch, int batches) throws Exception {
    for (int i = 0; i < batches; i++) {
      send(branch, randomDeposits(branch, BATCH, 1, System.nanoTime()));
    }
    return batches * BATCH;
  }

  private long medianCommitDelay() throws Exception {
    COMMIT_DELAYS.reset();
    var _ = rate(this::steadyLoad, COMMIT_ROUND);
    return COMMIT_DELAYS.getIntervalHistogram().getValueAtPercentile(50);
  }

  /** Each deposit waits until its sender has committed the previous one. */
  private long rateOfSingleUpdates() throws Exception {
    return rate(
        () ->
            new Customers(
                1, branch -> send(branch, randomDeposits(branch, 1, 1, System.nanoTime()))),
        FULL_SPEED_ROUND);
  }

  private List<Deposit> randomDeposits(int from, int count, int dollars, long due) {
    List<Deposit> deposits = new ArrayList<>(count);
    while (deposits.size() < count) {
      String account = Integer.toString(ThreadLocalRandom.current().nextInt(accounts));
      if (bank.branchOf(account) != from) {
        deposits.add(new Deposit(account, dollars, due));
      }
    }
    return deposits;
  }

  private void send(int branch, List<Deposit> deposits) throws Exception {
    await(ARRIVED, MAX_IN_FLIGHT);
    sent.add(deposits.size());
    bank.send(branch, deposits);
  }

  private void await(LongAdder done, int maxMissing) throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (sent.sum() - done.sum() > maxMissing) {
      if (System.nanoTime() > deadline) {
        throw new TimeoutException("only %s of %s deposits are done".formatted(done, sent));
      }
      Thread.sleep(1);
    }
  }

  /** Also waits for background work, which would otherwise slow down the other side's round. */
  private void awaitIdle() throws InterruptedException, TimeoutException {
    await(COMMITTED, 0);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    long before;
    do {
      before = processorMillis();
      Thread.sleep(50);
    } while (processorMillis() - before > 10 && System.nanoTime() < deadline);
    if (ARRIVED.sum() != sent.sum()) {
      throw new IllegalStateException(
          "%s deposits were sent, but %s have arrived".formatted(sent, ARRIVED));
    }
  }

  private static long processorMillis() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
  }

  private long checkSnapshot() throws Exception {
    Totals saved = bank.readSnapshot();
    if (saved.accounts() != accounts
        || saved.dollars() < dollarsBeforeSnapshot
        || saved.dollars() > dollarsAfterSnapshot) {
      throw new IllegalStateException(
          "the snapshot should have %d accounts with $%d to $%d, but has %s"
              .formatted(accounts, dollarsBeforeSnapshot, dollarsAfterSnapshot, saved));
    }
    return saved.accounts();
  }
}
