package cutline.chaos;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.ConfigurationException;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.ControllerException;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.wire.Status;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.operations.TransportProtocol;
import cutline.operations.UnavailableException;
import cutline.operations.supervisor.LocalBank;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Kills and suspends the processes of a bank while its branches are taking snapshots. Some
 * snapshots have such a short timeout that they fail if a branch is killed.
 */
final class Chaos implements AutoCloseable {

  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(700);
  private static final Duration PAUSE = Duration.ofMillis(150);

  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  /** After this many faults, no more faults start until the bank has completed a snapshot. */
  private static final int BURST = 6;

  private final TransportProtocol protocol;
  private final LocalBank bank;
  private final Consumer<String> progress;
  private final Queue<ChaosReport.Taken> taken = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger kills = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean ending;

  Chaos(
      int branches,
      TransportProtocol protocol,
      long total,
      TrafficSettings traffic,
      List<String> program,
      String store,
      Consumer<String> progress)
      throws IOException,
          ConfigurationException,
          UnavailableException,
          ControllerException,
          InterruptedException {
    this.protocol = protocol;
    this.progress = progress;
    bank =
        new LocalBank(
            BankDefinition.ofBranches(total, LocalBank.members(branches), traffic)
                .withOrder(protocol.order()),
            program,
            List.of("--ledger", "--store", store),
            _ -> {},
            false);
    bank.onNotice(failures::add);
    bank.initBranches();
  }

  /** {@code betweenBursts} may cause other faults. No branch is starting meanwhile. */
  ChaosReport run(long seed, int kills, Callable<?> betweenBursts)
      throws CommandException, InterruptedException {
    BankDefinition definition = bank.definition();
    ChaosPlan plan = ChaosPlan.of(seed, definition.names(), kills);
    long start = System.nanoTime();
    List<Future<Void>> askers = new ArrayList<>();
    definition
        .names()
        .forEach(
            name -> askers.add(threads.submit(() -> takeSnapshots(List.of(name), LONG_TIMEOUT))));
    askers.add(threads.submit(() -> takeSnapshots(definition.names(), SHORT_TIMEOUT)));
    Map<String, Future<Void>> faults = new HashMap<>();
    int startedFaults = 0;
    for (ChaosPlan.Fault fault : plan.faults()) {
      Thread.sleep(fault.after());
      Future<Void> last = faults.get(fault.branch());
      await(last == null ? List.of() : List.of(last));
      faults.put(fault.branch(), threads.submit(() -> harm(fault, plan.kills())));
      if (++startedFaults % BURST == 0) {
        await(faults.values());
        await(List.of(threads.submit(betweenBursts)));
        awaitSnapshot();
      }
    }
    await(faults.values());
    awaitSnapshot();
    ending = true;
    await(askers);
    SequencedMap<String, Status> statuses = settle();
    return new ChaosReport(
        protocol,
        definition.names().size(),
        seed,
        plan,
        definition.total(),
        Duration.ofNanos(System.nanoTime() - start),
        taken,
        ChaosAudit.of(definition.names(), statuses));
  }

  private void await(Collection<? extends Future<?>> tasks)
      throws CommandException, InterruptedException {
    for (Future<?> task : tasks) {
      try {
        task.get();
      } catch (ExecutionException e) {
        requireHealth();
        throw new CommandException(ExitCode.NETWORK, String.valueOf(e.getCause()));
      }
    }
    requireHealth();
  }

  /**
   * Throws an exception if a branch has exited on its own. Call this before reporting a failed
   * request, because the branch's error explains more than the failed request.
   */
  private void requireHealth() throws CommandException {
    String failure = failures.peek();
    if (failure != null) {
      throw new CommandException(ExitCode.NETWORK, "branch " + failure);
    }
  }

  private Void takeSnapshots(List<String> initiators, Duration timeout)
      throws InterruptedException {
    Duration deadline = deadline(timeout);
    try (BankConnection connection = bank.connect(timeout)) {
      for (int number = 0; !ending; number++) {
        BankSnapshot next = connection.snapshot(initiators.get(number % initiators.size()), null);
        taken.add(new ChaosReport.Taken(next, next.took().compareTo(deadline.plus(GRACE)) > 0));
        if (!next.snapshot().isComplete()) {
          progress.accept(
              "snapshot from %s  %s: %s"
                  .formatted(
                      next.snapshot().initiator(),
                      next.snapshot().status(),
                      next.snapshot().reason()));
        }
        Thread.sleep(PAUSE);
      }
    }
    return null;
  }

  private Duration deadline(Duration timeout) {
    return timeout.plus(bank.definition().traffic().delay().max().multipliedBy(3));
  }

  private long complete() {
    return taken.stream().filter(ChaosReport.Taken::isComplete).count();
  }

  /**
   * Waits until the bank has completed one more snapshot. Otherwise, a slow machine might never
   * complete a snapshot, because some branch would always be down.
   */
  void awaitSnapshot() throws InterruptedException {
    long before = complete();
    long deadline = System.nanoTime() + deadline(LONG_TIMEOUT).toNanos();
    while (complete() == before && System.nanoTime() < deadline) {
      Thread.sleep(PAUSE);
    }
  }

  private SequencedMap<String, Status> settle() throws CommandException, InterruptedException {
    long deadline = System.nanoTime() + deadline(DRAIN_TIMEOUT).toNanos();
    try (BankConnection connection = bank.connect(ANSWER_TIMEOUT)) {
      SequencedMap<String, Status> statuses;
      do {
        requireHealth();
        connection.pause(true);
        statuses = connection.statuses(ANSWER_TIMEOUT, true);
      } while (!isSettled(statuses) && System.nanoTime() < deadline);
      return statuses;
    }
  }

  private boolean isSettled(SequencedMap<String, Status> statuses) {
    return statuses.size() == bank.definition().names().size()
        && statuses.values().stream()
            .allMatch(status ->
                status.getPaused()
                    && status.getOpenCount() == 0
                    && status.getPeersList().stream()
                        .allMatch(
                            peer -> peer.getConnected() && peer.getUnacknowledgedTransfers() == 0));
  }

  private Void harm(ChaosPlan.Fault fault, int allKills)
      throws IOException, UnavailableException, InterruptedException {
    String branch = fault.branch();
    switch (fault.kind()) {
      case KILL, KILL_TWICE -> {
        for (int kill = 0; kill < fault.kind().kills(); kill++) {
          kill(branch, allKills);
          Thread.sleep(fault.lasting());
          bank.start(branch, false);
          Thread.sleep(fault.lasting());
        }
        bank.awaitStart(branch);
      }
      case STOP -> bank.freeze(branch, fault.lasting());
    }
    return null;
  }

  private void kill(String branch, int all) throws InterruptedException {
    bank.kill(branch);
    progress.accept(
        "kill %,d/%,d  %s  snapshots: %,d complete"
            .formatted(kills.incrementAndGet(), all, branch, complete()));
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
    bank.close();
  }
}
