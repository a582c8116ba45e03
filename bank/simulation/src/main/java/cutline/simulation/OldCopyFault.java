package cutline.simulation;

import cutline.runtime.listener.PeerStatus;
import cutline.simulation.plan.Operation;
import java.time.Duration;
import java.util.List;

/**
 * Starts a process from an old copy of its directory. The copy must not spend money a second time,
 * and must not disturb the original process, which may still be running.
 */
final class OldCopyFault {

  /**
   * The copy is started several times, because a service manager would restart it whenever it
   * exits.
   */
  private static final int STARTS = 3;

  private static final long UPTIME = Duration.ofSeconds(3).toNanos();

  private final SimulatedWorld world;
  private final boolean keepsOriginal;
  private final SimulatedProcess original;
  private final SimulatedProcess copy;

  OldCopyFault(SimulatedWorld world, SimulatedProcess original, boolean keepsOriginal) {
    this.world = world;
    this.keepsOriginal = keepsOriginal;
    this.original = original;
    this.copy = original.copy();
  }

  void start(long from) {
    if (!keepsOriginal) {
      original.stop();
      world.processes.set(copy.process(), copy);
    }
    long now = from;
    for (int start = 1; start <= STARTS; start++) {
      world.eventQueue.at(now, copy::startUnlessUp);
      world.eventQueue.at(now, this::transferToAll);
      world.eventQueue.at(now + UPTIME / 2, this::transferToAll);
      now += UPTIME;
      world.until(now);
      if (start < STARTS || keepsOriginal) {
        copy.stop();
      }
    }
    if (keepsOriginal) {
      world.until(now + UPTIME);
      world.oracle.atRest();
    } else {
      checkOutcome();
    }
  }

  /**
   * Checks that either all other processes accept the copy, or none does. If only some accepted it,
   * its money could be spent twice.
   */
  private void checkOutcome() {
    List<PeerStatus> peers = copy.access().peers();
    List<String> accepting =
        peers.stream().filter(PeerStatus::isConnected).map(PeerStatus::name).toList();
    if (accepting.isEmpty()) {
      world.oracle.atRestWithout(copy.process());
    } else if (accepting.size() == world.processes.size() - 1) {
      world.oracle.replace(copy.process(), copy.oracle);
      world.oracle.atRest();
    } else {
      throw Law.MONEY_CONSERVED.broken(
          "%s is using an old copy of its data, but %s accepted it, so money can be spent twice",
          copy.name(), String.join(", ", accepting));
    }
  }

  private void transferToAll() {
    for (SimulatedProcess sender : world.processes) {
      transferToAll(sender);
    }
    if (keepsOriginal) {
      transferToAll(copy);
    }
  }

  private void transferToAll(SimulatedProcess sender) {
    for (int to : world.plan.topology().outgoing(sender.process())) {
      String receiver = world.plan.topology().name(to);
      sender.pay(
          new Operation.Pay(
              world.eventQueue.now(), sender.name(), receiver, 1, Operation.Manner.PLAIN));
    }
  }
}
