package cutline.chaos.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The ways in which a node of a {@link Drill} can lose its owner. Each leaves a working system. */
enum Fault {
  CLOSE,
  KILL,
  /** The node stops after an {@link Error}, but its process neither closes it nor exits. */
  STOP,
  /** The owner is frozen until its successor works, and then wakes up. */
  FREEZE,
  FREEZE_IN_COMMIT,
  HUNG_CALL,
  /** A message stops the owner with an {@link Error}. Its successor waits to be told to retry. */
  BAD_MESSAGE,
  HUNG_MESSAGE,
  /** The owner is killed while two processes stand by. */
  TWO_STANDBYS,
  /** The owner's process ends during a restore that it coordinates. */
  RESTORE_AS_COORDINATOR,
  RESTORE_AS_PARTICIPANT,
  /** Only the owner's session ends, until its standby has been quicker to take the lock. */
  SESSION,
  /** The owner's machine can still reach the other machine, but not the database. */
  DATABASE_UNREACHABLE,
  VANISHED_MACHINE;

  /** Returns how long it took until payments flowed again. */
  Duration strike(Drill drill, String node) throws Exception {
    TellerProcess owner = drill.owner(node);
    TellerProcess standby = drill.standby(node);
    if (this == DATABASE_UNREACHABLE || this == VANISHED_MACHINE) {
      return cutOff(drill, owner);
    }
    if (this == TWO_STANDBYS && drill.running(node).size() < 3) {
      Set<Integer> taken = new HashSet<>();
      drill.running(node).stream()
          .filter(each -> each.machine().equals("two"))
          .forEach(each -> taken.add(each.port()));
      drill.start(node, "two", taken.contains(Teller.port(node, 0)) ? 1 : 0, "");
    }
    long start = System.nanoTime();
    switch (this) {
      case CLOSE -> owner.tell("close");
      case STOP -> owner.tell("error");
      case FREEZE -> owner.program().signal("STOP");
      case FREEZE_IN_COMMIT -> owner.tell("freezeInCommit");
      case HUNG_CALL -> owner.tell("hang");
      case BAD_MESSAGE -> payBadly(drill, owner, "error", "StackOverflowError");
      case HUNG_MESSAGE -> payBadly(drill, owner, "hang", "hung");
      case RESTORE_AS_COORDINATOR -> dieInRestore(drill, owner, owner);
      case RESTORE_AS_PARTICIPANT ->
          dieInRestore(drill, owner, drill.owner(node.equals("A") ? "C" : "A"));
      case SESSION ->
          Drill.until(
              standby.id() + " wins the lock",
              () -> {
                drill.endSession(owner);
                return !owner.isRunning();
              });
      default -> owner.kill();
    }
    Duration time = Duration.ofNanos(drill.awaitSuccessor(owner) - start);
    if (this == FREEZE || this == FREEZE_IN_COMMIT) {
      owner.program().signal("CONT");
    }
    if (EnumSet.of(FREEZE, FREEZE_IN_COMMIT, HUNG_CALL, HUNG_MESSAGE).contains(this)) {
      assertThat(owner.await("ended").rest()).contains("has replaced this one");
    }
    return time;
  }

  private static void payBadly(Drill drill, TellerProcess owner, String effect, String reason)
      throws Exception {
    TellerProcess sender = drill.owner(owner.node().equals("A") ? "C" : "A");
    assertThat(sender.ask("payBadly %s %s".formatted(owner.node(), effect))).isEqualTo("done");
    TellerProcess successor = drill.successor(owner.node(), List.of(owner));
    String answer =
        Drill.eventually(
            successor.id() + " blocks the message",
            () -> Optional.of(successor.ask("retry")).filter(each -> !each.startsWith("failed")));
    assertThat(answer).contains(reason);
  }

  /** All owners on the machine lose their sessions, and must stop once the machine is back. */
  private Duration cutOff(Drill drill, TellerProcess owner) throws Exception {
    List<TellerProcess> lost = new ArrayList<>();
    for (String node : Teller.NODES) {
      if (drill.owner(node).machine().equals(owner.machine())) {
        lost.add(drill.owner(node));
        drill.standby(node);
      }
    }
    long start = System.nanoTime();
    cut(drill, owner.machine(), true);
    lost.forEach(each -> drill.successor(each.node(), lost));
    long end = lost.stream().mapToLong(drill::awaitSuccessor).max().orElseThrow();
    Drill.until(owner.id() + " is down", () -> owner.ask("isUp").equals("false"));
    cut(drill, owner.machine(), false);
    lost.forEach(each -> assertThat(each.await("ended").rest()).contains("has replaced this one"));
    return Duration.ofNanos(end - start);
  }

  private void cut(Drill drill, String machine, boolean isCut) throws Exception {
    if (this == VANISHED_MACHINE) {
      drill.machines.isolate(machine, isCut);
    } else {
      drill.machines.separate(machine, "three", isCut);
    }
  }

  /**
   * The victim dies when the restore makes it refuse a call, or when it is restored. The restore
   * may then succeed or fail, but must do so at all nodes.
   */
  private static void dieInRestore(Drill drill, TellerProcess victim, TellerProcess coordinator)
      throws Exception {
    long start = System.nanoTime();
    for (String node : Teller.NODES) {
      assertThat(drill.owner(node).ask("clear")).isEqualTo("done");
    }
    String checkpoint = coordinator.ask("checkpoint");
    for (String node : Teller.NODES) {
      assertThat(drill.owner(node).ask("fill 1")).isEqualTo("done");
    }
    victim.ask("dieInRestore");
    coordinator.tell("restore " + checkpoint);
    assertThat(victim.program().exitCode()).isOne();
    Set<String> answers = new HashSet<>();
    // The coordinator comes first, because it answers only once the restore is decided. Until then,
    // the successor of a participant that hadn't promised anything confirms calls as usual.
    Set<String> nodes = new LinkedHashSet<>(List.of(coordinator.node()));
    nodes.addAll(Teller.NODES);
    for (String node : nodes) {
      Drill.until(
          node + " knows the restore's outcome",
          () -> {
            String answer = drill.owner(node).ask("unfill");
            answers.add(answer);
            return !answer.startsWith("failed");
          });
    }
    answers.removeIf(answer -> answer.startsWith("failed"));
    assertThat(answers).as("whether the nodes still have what the restore undoes").hasSize(1);
    if (answers.contains("false")) {
      drill.history.undone.add(new History.Undone(start, System.nanoTime()));
    }
  }
}
