package cutline.testkit;

import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.network.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Carries the nodes' frames in virtual time. A route is a list of a sender and a receiver. */
final class VirtualNetwork {

  private final World<?, ?> world;
  private final MemoryNetwork network = new MemoryNetwork(this::carry);
  private final Map<List<String>, List<Runnable>> waitingDials = new LinkedHashMap<>();

  /** For each stalled route, the arrivals that it holds up. */
  private final Map<List<String>, List<Runnable>> stalled = new HashMap<>();

  private int framesInFlight;

  VirtualNetwork(World<?, ?> world) {
    this.world = world;
  }

  /**
   * After the first attempt, dialing waits until it can succeed. Otherwise, a day's outage would
   * take 345,600 attempts. While a joining node is waiting, there is one attempt after each change.
   */
  Transport transport(String from) {
    Set<String> dialed = new HashSet<>();
    return (to, dialer) -> {
      Runnable attempt = () -> network.transport(from).dial(to, dialer);
      if (dialed.add(to) || (isOpen(from, to) && !isWaiting(from) && !isWaiting(to))) {
        attempt.run();
      } else {
        waitingDials.computeIfAbsent(List.of(from, to), route -> new ArrayList<>()).add(attempt);
      }
    };
  }

  void resumeDialing() {
    for (List<String> route : List.copyOf(waitingDials.keySet())) {
      if (isOpen(route.getFirst(), route.getLast())) {
        Objects.requireNonNull(waitingDials.remove(route)).forEach(Runnable::run);
      }
    }
  }

  void join(String node, Transport.Acceptor acceptor) {
    network.listen(node, acceptor);
  }

  void leave(String node) {
    network.leave(node);
    waitingDials.keySet().removeIf(route -> route.getFirst().equals(node));
  }

  boolean canConnect(String node, String other) {
    return network.canConnect(node, other);
  }

  /** Returns whether two nodes can't hear from each other for now, although nobody tells them. */
  boolean isSilent(String node, String other) {
    return world.node(node).isPaused()
        || world.node(other).isPaused()
        || stalled.containsKey(List.of(node, other))
        || stalled.containsKey(List.of(other, node));
  }

  boolean isOpen(String node, String other) {
    return canConnect(node, other) && !isSilent(node, other);
  }

  /**
   * Returns whether a node is a joining node that can't meet all its peers for now. It may depend
   * on the other joining nodes, so they all count as waiting if one does.
   */
  boolean isWaiting(String node) {
    return world.node(node).hasNewStore
        && world.running().stream().anyMatch(each -> !each.canMeetPeers());
  }

  boolean isIdle() {
    return framesInFlight == 0;
  }

  private void carry(String from, String to, Runnable arrival) {
    List<String> route = List.of(from, to);
    framesInFlight++;
    world.scheduler.after(
        world.delay(route),
        () -> {
          framesInFlight--;
          List<Runnable> held = stalled.get(route);
          if (held == null) {
            arrival.run();
          } else {
            held.add(arrival);
          }
        });
  }

  /** Holds up a route. Returns {@code false} if it is already stalled. */
  boolean stall(List<String> route) {
    return stalled.putIfAbsent(route, new ArrayList<>()) == null;
  }

  void release(List<String> route) {
    Objects.requireNonNull(stalled.remove(route)).forEach(Runnable::run);
    resumeDialing();
  }

  void cut(String node, List<String> others) {
    world.tally.cuts++;
    world.log("cut", "%s is cut off from %s".formatted(node, String.join(", ", others)));
    others.forEach(other -> network.partition(node, other));
  }

  void heal(String node, List<String> others) {
    world.log("heal", "%s can reach %s again".formatted(node, String.join(", ", others)));
    others.forEach(other -> network.heal(node, other));
    resumeDialing();
  }

  void healAll() {
    for (String node : world.nodes.keySet()) {
      world.nodes.keySet().forEach(other -> network.heal(node, other));
    }
    resumeDialing();
  }
}
