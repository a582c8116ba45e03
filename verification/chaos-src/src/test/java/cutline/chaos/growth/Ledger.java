package cutline.chaos.growth;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.api.GlobalSnapshot;
import cutline.chaos.growth.Shard.Account;
import cutline.chaos.growth.Shard.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Checks a drill's snapshots against its calls and restores. Their times can be compared, because
 * on Linux, all processes share the clock of {@link System#nanoTime}.
 */
final class Ledger {

  enum Outcome {
    DONE,
    REFUSED,
    UNKNOWN
  }

  record Call(String id, long start, long end, Outcome outcome) {}

  record Saved(String file, long start) {}

  record Period(long start, long end) {}

  /** A restore that wasn't refused, or a new system that has started from the snapshot. */
  record Restore(Period snapshot, Period restore, Outcome outcome) {

    boolean mayUndo(Call call) {
      return call.end() >= snapshot.start() && call.start() <= restore.end();
    }

    boolean undoes(Call call) {
      return call.start() > snapshot.end() && call.end() < restore.start();
    }
  }

  final Queue<Call> calls = new ConcurrentLinkedQueue<>();
  final Queue<Saved> snapshots = new ConcurrentLinkedQueue<>();
  final List<Restore> restores = new ArrayList<>();

  void check(Path directory, Totals totals) throws IOException {
    for (Saved saved : snapshots) {
      var snapshot = GlobalSnapshot.load(directory.resolve(saved.file()), Shard.CODEC);
      checkAccounts(saved, snapshot);
      checkCalls(saved, checkPayments(saved, snapshot));
      totals.add("exact snapshots", 1);
      totals.add("exact snapshots with money in flight", snapshot.inFlight().isEmpty() ? 0 : 1);
    }
    totals.add("confirmed payments", calls(Outcome.DONE).count());
    totals.add("refused payments", calls(Outcome.REFUSED).count());
  }

  private Stream<Call> calls(Outcome outcome) {
    return calls.stream().filter(call -> call.outcome() == outcome);
  }

  /** Each account is in one place, together with its timer, and the total is exact. */
  private static void checkAccounts(Saved saved, GlobalSnapshot<Long, Message> snapshot) {
    List<String> keys = new ArrayList<>();
    long total = 0;
    for (var node : snapshot.states().entrySet()) {
      total += node.getValue();
      Map<String, Instant> timers = new HashMap<>();
      for (var each : snapshot.keyedState(node.getKey(), "accounts", Account.class).entrySet()) {
        keys.add(each.getKey());
        total += each.getValue().balance();
        timers.put(each.getKey(), Instant.ofEpochMilli(each.getValue().due()));
      }
      assertThat(snapshot.timers(node.getKey())).as("timers in %s", saved).isEqualTo(timers);
    }
    for (var each : snapshot.inFlight()) {
      Account moving = each.message().moving();
      total += moving == null ? 1 : moving.balance();
      if (moving != null) {
        keys.add(each.message().account());
      }
    }
    assertThat(keys).as("accounts in %s", saved).doesNotHaveDuplicates().hasSize(Shard.ACCOUNTS);
    assertThat(total).as("total of %s", saved).isEqualTo(Shard.ACCOUNTS * Shard.OPENING_BALANCE);
  }

  /** Each payment was made once, and has arrived once or is in flight. Returns their ids. */
  private static Set<String> checkPayments(Saved saved, GlobalSnapshot<Long, Message> snapshot) {
    Map<String, Integer> paid = count(snapshot, "paid");
    Map<String, Integer> found = count(snapshot, "received");
    snapshot.inFlight().stream()
        .filter(each -> each.message().payment() != null)
        .forEach(each -> found.merge(each.message().payment(), 1, Integer::sum));
    assertThat(
            Stream.concat(paid.keySet().stream(), found.keySet().stream())
                .filter(id -> paid.getOrDefault(id, 0) != 1 || found.getOrDefault(id, 0) != 1))
        .as("payments that %s doesn't have exactly once", saved)
        .isEmpty();
    return paid.keySet();
  }

  private static Map<String, Integer> count(GlobalSnapshot<Long, Message> snapshot, String map) {
    Map<String, Integer> counts = new HashMap<>();
    for (String node : snapshot.states().keySet()) {
      snapshot
          .keyedState(node, map, Integer.class)
          .forEach((id, times) -> counts.merge(id, times, Integer::sum));
    }
    return counts;
  }

  private void checkCalls(Saved saved, Set<String> paid) {
    assertThat(calls(Outcome.REFUSED).filter(call -> paid.contains(call.id())))
        .as("refused calls in %s", saved)
        .isEmpty();
    assertThat(
            calls(Outcome.DONE)
                .filter(call -> call.end() < saved.start() && !paid.contains(call.id()))
                .filter(call -> restores.stream().noneMatch(each -> each.mayUndo(call))))
        .as("confirmed calls that %s lacks", saved)
        .isEmpty();
    for (Restore each : restores) {
      if (each.restore().end() < saved.start()) {
        List<Call> undone = calls(Outcome.DONE).filter(each::undoes).toList();
        int kept = (int) undone.stream().filter(call -> paid.contains(call.id())).count();
        // If the outcome is unknown, the restore has undone either all of these calls or none.
        assertThat(kept)
            .as("calls in %s that %s should have undone", saved, each)
            .isIn(0, each.outcome() == Outcome.UNKNOWN ? undone.size() : 0);
      }
    }
  }
}
