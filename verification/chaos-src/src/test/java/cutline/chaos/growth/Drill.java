package cutline.chaos.growth;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.api.GlobalSnapshot;
import cutline.chaos.growth.Ledger.Outcome;
import cutline.chaos.growth.Ledger.Period;
import cutline.chaos.growth.Shard.Account;
import cutline.chaos.growth.ShardProcess.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Grows a system under load. A seed fixes the steps, but not their timing. */
final class Drill {

  static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** These names sort before, between and after the initial members', which decides who dials. */
  private static final List<String> JOINING_NODES = List.of("A", "C", "E", "Z");

  private record Taken(Path file, GlobalSnapshot<Long, Shard.Message> content, Period period) {}

  private final Cluster cluster;
  private final Random random;
  private final Totals totals;
  private List<String> members = List.of();
  private boolean killsStarts;

  Drill(Cluster cluster, Random random, Totals totals) {
    this.cluster = cluster;
    this.random = random;
    this.totals = totals;
  }

  static void until(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(25))
        .until(condition);
  }

  /** Grows from two nodes to three, so that only a few processes have to start. */
  void runShort() throws Exception {
    run(
        List.of(Shard.HOME, "D"),
        () -> {
          List<String> added = shuffled(JOINING_NODES).subList(0, 1);
          rollOut(added, 0);
          return added;
        });
  }

  /** Grows from three nodes to five, in one rollout or two, and also kills nodes as they start. */
  void runLong() throws Exception {
    killsStarts = true;
    run(
        List.of(Shard.HOME, "D", "F"),
        () -> {
          if (random.nextInt(3) == 0) {
            startFromASnapshot();
          }
          if (random.nextBoolean()) {
            restore();
          }
          List<String> added = shuffled(JOINING_NODES).subList(0, 2);
          if (random.nextInt(3) > 0) {
            rollOut(added, 2);
          } else {
            rollOut(added.subList(0, 1), 1);
            rollOut(added.subList(1, 2), 1);
          }
          return added;
        });
  }

  /** {@code growth} returns the names that it has added. */
  private void run(List<String> initialMembers, Callable<List<String>> growth) throws Exception {
    members = initialMembers;
    try {
      found();
      cluster.latest(Shard.HOME).insist("open");
      loadInitialMembers();
      List<String> added = growth.call();
      restore();
      awaitWorkOn(added);
      cluster.killAll();
      cluster.checkLog();
    } catch (Exception | AssertionError e) {
      cluster.killAll();
      cluster.log().forEach(System.out::println);
      throw e;
    }
    cluster.ledger.check(cluster.directory, totals);
  }

  private void note(String what, Object details) {
    System.out.println("  " + what + ": " + details);
    totals.add(what, 1);
  }

  private List<String> shuffled(List<String> names) {
    List<String> copy = new ArrayList<>(names);
    Collections.shuffle(copy, random);
    return copy;
  }

  private ShardProcess anyOf(List<String> names) {
    return cluster.latest(names.get(random.nextInt(names.size())));
  }

  private void found() throws Exception {
    cluster.useNewStores();
    for (String member : members) {
      cluster.launch(member, members, random.nextLong());
    }
    awaitCalls(members);
  }

  private void loadInitialMembers() throws IOException {
    for (String member : members) {
      cluster.latest(member).load();
    }
  }

  private void awaitCalls(List<String> names) throws Exception {
    for (String name : names) {
      cluster.latest(name).insist("read");
    }
  }

  private Taken snapshot(ShardProcess initiator) throws IOException, InterruptedException {
    long start = System.nanoTime();
    Path file = cluster.directory.resolve(initiator.insist("snapshot"));
    Period period = new Period(start, System.nanoTime());
    return new Taken(file, GlobalSnapshot.load(file, Shard.CODEC), period);
  }

  /** Returns a snapshot once some later calls have ended, which a restore would have to undo. */
  private Taken snapshotToRestore(ShardProcess initiator) throws Exception {
    Taken taken = snapshot(initiator);
    int calls = cluster.ledger.calls.size();
    until("more calls end", () -> cluster.ledger.calls.size() > calls + 4);
    return taken;
  }

  private void noteRestore(Taken taken, long start, Outcome outcome) {
    if (outcome != Outcome.REFUSED) {
      Period period = new Period(start, System.nanoTime());
      cluster.ledger.restores.add(new Ledger.Restore(taken.period(), period, outcome));
    }
  }

  private void startFromASnapshot() throws Exception {
    Taken taken = snapshotToRestore(anyOf(members));
    Files.copy(taken.file(), cluster.directory.resolve("origin"));
    cluster.killAll();
    noteRestore(taken, System.nanoTime(), Outcome.DONE);
    cluster.hasStartFrom = true;
    found();
    loadInitialMembers();
    cluster.hasStartFrom = random.nextBoolean();
    note(cluster.hasStartFrom ? "startFrom, left over" : "startFrom, then removed", members);
  }

  /** Each try takes its own snapshot, because the nodes keep only the last 16. */
  private void restore() {
    ShardProcess initiator = anyOf(members);
    ShardProcess coordinator = anyOf(members);
    until(
        "a restore succeeds",
        () -> {
          Taken taken = snapshotToRestore(initiator);
          long start = System.nanoTime();
          Answer answer = coordinator.ask("restore " + taken.content().id());
          noteRestore(taken, start, answer.outcome());
          note("restores outside a rollout, " + answer.outcome(), answer.text());
          return answer.outcome() == Outcome.DONE;
        });
  }

  /** Restarts each node with the new peers. Some nodes are also killed at other moments. */
  private void rollOut(List<String> added, int extraKills) throws Exception {
    List<String> grown = Stream.concat(members.stream(), added.stream()).sorted().toList();
    List<String> order = shuffled(grown);
    for (int kill = 0; kill < extraKills; kill++) {
      order.add(random.nextInt(order.size() + 1), shuffled(grown).getFirst());
    }
    note("rollouts", order);
    List<String> unchanged = new ArrayList<>(members);
    String earlier = "";
    for (int step = 0; step < order.size(); step++) {
      String name = order.get(step);
      // A node that appears again later may keep its old peers for now.
      boolean keepsPeers =
          unchanged.contains(name) && order.lastIndexOf(name) > step && random.nextBoolean();
      if (!keepsPeers && unchanged.equals(members) && members.contains(name)) {
        earlier = restartFirst(name, grown);
      } else {
        restart(name, keepsPeers ? members : grown);
      }
      if (members.contains(name)) {
        awaitCalls(List.of(name));
      }
      if (!keepsPeers) {
        unchanged.remove(name);
      }
      if (!unchanged.isEmpty() && !unchanged.equals(members)) {
        assertRefused(anyOf(members), "snapshot");
        assertRefused(anyOf(members), "restore " + earlier);
      }
    }
    members = grown;
    awaitCalls(members);
    assertThat(snapshot(anyOf(members)).content().states().keySet())
        .containsExactlyElementsOf(grown);
    assertRefused(anyOf(members), "restore " + earlier);
  }

  private void assertRefused(ShardProcess process, String command) throws IOException {
    Answer answer = process.ask(command);
    assertThat(answer.outcome()).as("%s: %s", command, answer).isEqualTo(Outcome.REFUSED);
    assertThat(answer.text()).as(command).doesNotStartWith("TIMED_OUT");
    note("snapshots and restores refused because of a rollout", answer.text());
  }

  /** Restarts the first old node, usually during a restore. Returns the last snapshot's id. */
  private String restartFirst(String name, List<String> peers) throws Exception {
    Taken taken = snapshotToRestore(anyOf(members));
    if (random.nextInt(4) == 0) {
      restart(name, peers);
      return taken.content().id();
    }
    ShardProcess coordinator = anyOf(members);
    Duration lead = Duration.ofMillis(random.nextInt(1 << random.nextInt(10)));
    long start = System.nanoTime();
    Answer answer =
        restart(
                name,
                peers,
                () -> {
                  var restore = coordinator.tell("restore " + taken.content().id());
                  Thread.sleep(lead);
                  return restore;
                })
            .join();
    noteRestore(taken, start, answer.outcome());
    note("restores that raced the first restart, " + answer.outcome(), answer.text());
    return taken.content().id();
  }

  private void restart(String name, List<String> peers) throws Exception {
    restart(name, peers, () -> true);
  }

  /** Replaces a node's process, if it has one. Returns the result of {@code beforeStop}. */
  private <T> T restart(String name, List<String> peers, Callable<T> beforeStop) throws Exception {
    ShardProcess old = cluster.hasRun(name) ? cluster.latest(name) : null;
    boolean hasStandby = old != null && cluster.hasStandbys;
    if (hasStandby) {
      cluster.launch(name, peers, random.nextLong()).load().awaitLog("stands by");
    }
    T result = beforeStop.call();
    if (old != null && random.nextInt(4) == 0) {
      old.close();
      note("closes", old.id);
    } else if (old != null) {
      old.kill();
      note("kills", old.id);
    }
    if (!hasStandby) {
      cluster.launch(name, peers, random.nextLong()).load();
    }
    if (killsStarts && random.nextInt(5) == 0) {
      ShardProcess starting = cluster.latest(name);
      starting.awaitLog("event starting");
      Thread.sleep(random.nextInt(hasStandby ? 300 : 1_000));
      starting.kill();
      note("kills during or just after a start", starting.id);
      cluster.launch(name, peers, random.nextLong()).load();
    }
    cluster.latest(name).awaitLog("event started");
    return result;
  }

  /**
   * Waits for a snapshot with money in flight, in which each joining node has earned fees, and no
   * account's timer is stuck.
   */
  private void awaitWorkOn(List<String> joiningNodes) {
    ShardProcess initiator = anyOf(joiningNodes);
    long now = System.currentTimeMillis();
    until(
        "a snapshot shows work on " + joiningNodes,
        () -> {
          var snapshot = snapshot(initiator).content();
          return !snapshot.inFlight().isEmpty()
              && joiningNodes.stream()
                  .allMatch(name -> !snapshot.keyedState(name, "fees", Integer.class).isEmpty())
              && snapshot.states().keySet().stream()
                  .flatMap(name ->
                      snapshot.keyedState(name, "accounts", Account.class).values().stream())
                  .allMatch(account -> account.due() > now);
        });
  }
}
