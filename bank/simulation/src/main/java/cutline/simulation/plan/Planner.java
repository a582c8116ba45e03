package cutline.simulation.plan;

import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.runtime.SnapshotLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Creates a plan from a seed. A plan has only some of the allowed faults, because one fault can
 * hide the effects of another.
 */
public final class Planner {

  private static final List<String> NAMES = List.of("A", "B", "C", "D", "E");
  private static final long MILLISECOND = Duration.ofMillis(1).toNanos();
  private static final long LONG_TIMEOUT = 10_000 * MILLISECOND;
  private static final long AVERAGE_BALANCE = 1_000;
  private static final long MAX_AMOUNT = 100;
  private static final double FAULT_PROBABILITY = 0.4;

  private static final List<Operation.CrashPoint> AROUND_COMMITS =
      List.of(
          Operation.CrashPoint.BEFORE_SYNC,
          Operation.CrashPoint.AFTER_COMMIT,
          Operation.CrashPoint.WHILE_SENDING);

  private static final List<Operation.CrashPoint> AT_ANY_TIME =
      List.copyOf(
          EnumSet.range(Operation.CrashPoint.BETWEEN_STEPS, Operation.CrashPoint.WHILE_SENDING));

  /** A process keeps this many complete snapshots, and merges cuts after this many failed ones. */
  private static final int KEPT = SnapshotLimits.DEFAULT.kept();

  /**
   * Other processes keep at most 1,000 markers and decisions for a process that is down. Each
   * snapshot needs one marker and one decision, so this many snapshots exceed the limit.
   */
  private static final int MISSED_SNAPSHOTS = 600;

  private static final List<Operation.Manner> SINGLE_TRANSFERS =
      List.copyOf(EnumSet.complementOf(EnumSet.of(Operation.Manner.SPLIT)));

  private final SplittableRandom random;
  private final Set<Fault> faults;
  private final Topology topology;
  private final int size;
  private final long end;
  private final List<Operation> operations = new ArrayList<>();
  private final List<Operation.Initiate> snapshots = new ArrayList<>();

  private Planner(long seed, Set<Fault> faults, ChannelMode channels) {
    this.random =
        new SplittableRandom(seed * 0x9E3779B97F4A7C15L + EnumNames.of(channels).hashCode());
    this.faults = faults;
    this.topology = topology(channels);
    this.size = topology.size();
    this.end = (200 + random.nextLong(800)) * MILLISECOND;
  }

  public static Plan plan(long seed, Set<Fault> faults, ChannelMode channels) {
    return new Planner(seed, faults, channels).plan(seed);
  }

  private Plan plan(long seed) {
    planSnapshots();
    planTransfers();
    planCrashes();
    planPartitions();
    planTime();
    planRestores();
    planLateJoins();
    planAbsence();
    planCopy();
    NetworkFaults networkFaults = networkFaults();
    List<Long> opening = new ArrayList<>();
    for (int process = 0; process < size; process++) {
      opening.add(random.nextInt(8) == 0 ? 0 : 1 + random.nextLong(2 * AVERAGE_BALANCE));
    }
    planBacklog();
    planOutage();
    planSnapshotSeries();
    planSafetySnapshot(networkFaults.moneyDelay());
    planRollbackCrashes();
    planHeaps();
    planWrongStore();
    operations.removeIf(operation -> operation.at() >= end);
    operations.sort(Comparator.comparingLong(Operation::at));
    return new Plan(seed, topology, opening, networkFaults, operations, end);
  }

  private Topology topology(ChannelMode channels) {
    int[] sizes = {2, 3, 3, 3, 4, 4, 4, 5};
    List<String> names = NAMES.subList(0, sizes[random.nextInt(sizes.length)]);
    boolean isRing = names.size() > 2 && random.nextInt(8) == 0;
    SortedMap<Channel, ChannelOrder> all = new TreeMap<>();
    for (int from = 0; from < names.size(); from++) {
      for (int to = 0; to < names.size(); to++) {
        if (isRing ? to == (from + 1) % names.size() : to != from) {
          all.put(new Channel(names.get(from), names.get(to)), channels.draw(random));
        }
      }
    }
    return Topology.of(names, all);
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private int anyone() {
    return random.nextInt(size);
  }

  private String anyName() {
    return name(anyone());
  }

  private String name(int process) {
    return topology.name(process);
  }

  private long anyTime() {
    return random.nextLong(end * 4 / 5);
  }

  private void planSnapshots() {
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      initiate(end / 20 + random.nextLong(end / 2), anyName());
    }
    if (isChosen(Fault.CONCURRENT)) {
      long at = end / 20 + random.nextLong(end / 2);
      for (int process = 0; process < size; process++) {
        if (process == 0 || random.nextBoolean()) {
          initiate(at + random.nextLong(MILLISECOND), name(process));
        }
      }
    }
  }

  private void initiate(long at, String process) {
    long timeout =
        isChosen(Fault.ABORT) && random.nextBoolean()
            ? random.nextLong(3 * MILLISECOND)
            : LONG_TIMEOUT;
    Operation.Initiate initiate = new Operation.Initiate(at, process, timeout);
    snapshots.add(initiate);
    operations.add(initiate);
  }

  private void planTransfers() {
    int count = 12 + random.nextInt(24);
    boolean isPlain = !isChosen(Fault.APPLICATION);
    for (int i = 0; i < count; i++) {
      int[] receivers = topology.outgoing(anyone());
      int from = topology.incoming(receivers[0])[0];
      if (receivers.length > 1 || random.nextBoolean()) {
        from = anyone();
        receivers = topology.outgoing(from);
      }
      long at =
          random.nextInt(4) == 0
              ? anyTime()
              : anyOf(snapshots).at() + random.nextLong(-MILLISECOND / 2, MILLISECOND);
      int to = receivers[random.nextInt(receivers.length)];
      Operation.Manner manner =
          isPlain || random.nextInt(4) > 0 ? Operation.Manner.PLAIN : anyOf(SINGLE_TRANSFERS);
      operations.add(
          new Operation.Pay(
              Math.max(0, at), name(from), name(to), 1 + random.nextLong(MAX_AMOUNT), manner));
    }
  }

  private boolean isChosen(Fault fault) {
    return random.nextDouble() < FAULT_PROBABILITY && faults.contains(fault);
  }

  private int times(Fault fault, int max) {
    return isChosen(fault) ? 1 + random.nextInt(max) : 0;
  }

  private NetworkFaults networkFaults() {
    boolean isDelayed = isChosen(Fault.DELAY);
    long[] delays = {1, 5, 20, 50};
    return new NetworkFaults(
        isDelayed ? delays[random.nextInt(delays.length)] * MILLISECOND : 0,
        isDelayed ? 0.05 : 0,
        isChosen(Fault.REORDER) ? 0.02 : 0,
        isChosen(Fault.DUPLICATE) ? 0.05 : 0,
        isChosen(Fault.LOSS) ? 0.02 : 0);
  }

  private void planCrashes() {
    for (int i = times(Fault.CRASH, 2); i > 0; i--) {
      crash(anyTime(), anyName(), Operation.CrashPoint.BETWEEN_STEPS);
    }
    for (int i = times(Fault.COMMIT_CRASH, 3); i > 0; i--) {
      crash(anyBusyTime(), anyName(), anyOf(AROUND_COMMITS));
    }
    for (int i = times(Fault.TORN_WRITE, 3); i > 0; i--) {
      crash(anyBusyTime(), anyName(), Operation.CrashPoint.TORN_WRITE);
    }
    if (isChosen(Fault.INITIATOR_CRASH)) {
      Operation.Initiate snapshot = anyOf(snapshots);
      crash(
          snapshot.at() + random.nextLong(2 * MILLISECOND), snapshot.process(), anyOf(AT_ANY_TIME));
    }
  }

  /** Returns a random time, usually just after the start of a snapshot. */
  private long anyBusyTime() {
    return random.nextInt(3) == 0
        ? anyTime()
        : anyOf(snapshots).at() + random.nextLong(MILLISECOND);
  }

  private void crash(long at, String process, Operation.CrashPoint where) {
    long down = 1 + random.nextLong(random.nextBoolean() ? 2 * MILLISECOND : 200 * MILLISECOND);
    operations.add(new Operation.Crash(at, process, where, random.nextInt(4), down));
  }

  private void planPartitions() {
    for (int i = times(Fault.PARTITION, 2); i > 0; i--) {
      long at = anyBusyTime();
      long until = at + random.nextLong(300 * MILLISECOND);
      switch (random.nextInt(4)) {
        case 0 -> partition(at, until, halves());
        case 1 -> {
          int from = anyone();
          int to = (from + 1 + random.nextInt(size - 1)) % size;
          partition(at, until, (sender, receiver) -> sender == from && receiver == to);
        }
        case 2 ->
            partition(at, until, (from, to) -> (from + 1) % size != to && (to + 1) % size != from);
        default -> {
          Pairs halves = halves();
          long period = 1 + random.nextLong(20 * MILLISECOND);
          for (int time = 0; time < 4; time++) {
            long start = at + 2L * time * period;
            partition(start, start + period, halves);
          }
        }
      }
    }
  }

  private interface Pairs {
    boolean contain(int from, int to);
  }

  private Pairs halves() {
    int left = random.nextInt(1, 1 << (size - 1));
    return (from, to) -> ((left >> from) & 1) != ((left >> to) & 1);
  }

  private void partition(long at, long until, Pairs blocked) {
    for (int process = 0; process < size; process++) {
      int from = process;
      List<String> others =
          IntStream.range(0, size)
              .filter(to -> to != from && blocked.contain(from, to))
              .mapToObj(this::name)
              .toList();
      if (!others.isEmpty()) {
        operations.add(new Operation.Partition(at, until, name(from), others));
      }
    }
  }

  private void planTime() {
    for (int i = times(Fault.SLOW, 2); i > 0; i--) {
      long at = anyBusyTime();
      operations.add(
          new Operation.Slow(
              at,
              at + random.nextLong(100 * MILLISECOND),
              anyName(),
              1 + random.nextLong(80 * MILLISECOND)));
    }
    for (int i = times(Fault.CLOCK, 2); i > 0; i--) {
      long at = anyTime();
      int[] rates = {0, 2, 10};
      operations.add(
          new Operation.Clock(
              at,
              at + random.nextLong(200 * MILLISECOND),
              anyName(),
              rates[random.nextInt(rates.length)]));
    }
  }

  private void planRestores() {
    for (int i = times(Fault.RESTORE, 2); i > 0; i--) {
      operations.add(
          new Operation.Restore(
              end / 3 + random.nextLong(end / 2),
              anyName(),
              random.nextInt(3),
              random.nextInt(4) == 0 ? 30 * MILLISECOND : LONG_TIMEOUT));
    }
  }

  private void planBacklog() {
    // Markers are acknowledged late, so hundreds of them would take minutes to pass a tiny window.
    if (has(Operation.Absence.class) || !isChosen(Fault.BACKLOG) || random.nextBoolean()) {
      return;
    }
    long at = Math.max(0, anyBusyTime() - random.nextLong(3 * MILLISECOND));
    for (int process = 0; process < size; process++) {
      String from = name(process);
      String to = name(topology.outgoing(process)[0]);
      operations.add(new Operation.Window(0, from, 1 + random.nextInt(3)));
      operations.add(
          new Operation.Pay(at, from, to, 4 + random.nextInt(20), Operation.Manner.SPLIT));
      if (random.nextInt(4) == 0) {
        operations.add(
            new Operation.Pay(anyBusyTime(), from, to, 1, Operation.Manner.DELIVERY_THROWS));
      }
    }
  }

  private boolean has(Class<? extends Operation> kind) {
    return operations.stream().anyMatch(kind::isInstance);
  }

  private void planLateJoins() {
    for (int i = times(Fault.LATE_JOIN, 1); i > 0; i--) {
      operations.add(new Operation.Join(random.nextLong(end / 2), anyName()));
    }
  }

  /**
   * Plans old copies in only a few worlds, because simulating an old copy takes as long as
   * simulating two more worlds.
   */
  private void planCopy() {
    if (isChosen(Fault.COPY) && random.nextInt(8) == 0) {
      operations.add(new Operation.Copy(anyTime(), anyName(), random.nextInt(2) == 1));
    }
  }

  private void planWrongStore() {
    boolean hasCopy = operations.stream().anyMatch(Operation.Copy.class::isInstance);
    if (isChosen(Fault.COPY) && !hasCopy && random.nextInt(8) == 0) {
      operations.add(
          new Operation.WrongStore(
              0,
              anyName(),
              random.nextInt(3) == 0,
              random.nextInt(3) == 0,
              random.nextInt(3) == 0));
    }
  }

  /**
   * Plans long absences in very few worlds, because simulating a long absence takes as long as
   * simulating a dozen worlds.
   */
  private void planAbsence() {
    if (isChosen(Fault.ABSENCE) && random.nextInt(40) == 0) {
      int process = anyone();
      int initiator = (process + 1 + random.nextInt(size - 1)) % size;
      long at = random.nextLong(end / 4);
      operations.add(new Operation.Absence(at, name(process), name(initiator), MISSED_SNAPSHOTS));
      // This snapshot can complete only while the process is catching up.
      operations.add(new Operation.Initiate(at, name(initiator), LONG_TIMEOUT));
    }
  }

  /** Plans enough failed snapshots for a merge of their cuts, and a restore of an earlier one. */
  private void planOutage() {
    if (has(Operation.Absence.class) || !isChosen(Fault.ABSENCE) || random.nextInt(6) > 0) {
      return;
    }
    int absent = anyone();
    String initiator = name((absent + 1 + random.nextInt(size - 1)) % size);
    long at = anyOf(snapshots).at() + random.nextLong(end / 4);
    int failures = KEPT + 2 + random.nextInt(8);
    operations.add(new Operation.Absence(at, name(absent), initiator, failures));
    for (int i = 0; i < 6; i++) {
      changeState(at + random.nextLong(2 * MILLISECOND), i % 2 == 0 ? initiator : anyName());
    }
    if (faults.contains(Fault.COMMIT_CRASH) && random.nextBoolean()) {
      crash(at, random.nextBoolean() ? initiator : anyName(), Operation.CrashPoint.WHILE_MERGING);
    }
    if (isChosen(Fault.RESTORE)) {
      restore(at + random.nextLong(end / 4), anyName(), failures + random.nextInt(2));
    }
  }

  /**
   * Plans about as many snapshots as are kept. This takes as long as three worlds, so it's rare.
   */
  private void planSnapshotSeries() {
    if (!isChosen(Fault.CONCURRENT) || random.nextInt(40) > 0) {
      return;
    }
    long at = anyTime();
    String usual = anyName();
    boolean isShared = random.nextBoolean();
    for (int i = KEPT + random.nextInt(3); i > 0; i--) {
      at += random.nextLong(4 * MILLISECOND);
      operations.add(new Operation.Initiate(at, isShared ? anyName() : usual, LONG_TIMEOUT));
      changeState(at, anyName());
    }
    if (isChosen(Fault.RESTORE)) {
      restore(at + random.nextLong(end / 8), anyName(), KEPT - random.nextInt(3));
    }
  }

  /**
   * A user takes a snapshot to be safe, restores an earlier one, and then regrets it. A delayed
   * transfer holds the snapshot's decision back in a log, so the first restore can overtake it.
   */
  private void planSafetySnapshot(long moneyDelay) {
    if (moneyDelay < 20 * MILLISECOND || !isChosen(Fault.RESTORE) || random.nextBoolean()) {
      return;
    }
    int process = anyone();
    String user = name(process);
    long at = end * 3 / 5 + random.nextLong(end / 10);
    operations.add(new Operation.Initiate(at, user, LONG_TIMEOUT));
    String to = name(topology.outgoing(process)[0]);
    operations.add(new Operation.Pay(at + MILLISECOND / 20, user, to, 1, Operation.Manner.PLAIN));
    restore(at + MILLISECOND + random.nextLong(2 * MILLISECOND), user, 1 + random.nextInt(2));
    restore(at + 50 * MILLISECOND + random.nextLong(end / 8), anyName(), 0);
  }

  private void planRollbackCrashes() {
    for (Operation operation : List.copyOf(operations)) {
      if (operation instanceof Operation.Restore && isChosen(Fault.COMMIT_CRASH)) {
        crash(operation.at(), anyName(), Operation.CrashPoint.WHILE_ROLLING_BACK);
      }
    }
  }

  private void planHeaps() {
    if (isChosen(Fault.ABORT) && random.nextInt(4) == 0) {
      for (String process : topology.names()) {
        operations.add(new Operation.Heap(0, process, random.nextInt(2, 5), random.nextInt(600)));
      }
    }
  }

  private void changeState(long at, String process) {
    String to = name(topology.outgoing(topology.index(process))[0]);
    operations.add(new Operation.Pay(at, process, to, 1, Operation.Manner.NOTED));
  }

  private void restore(long at, String process, int back) {
    operations.add(new Operation.Restore(at, process, back, LONG_TIMEOUT));
  }
}
