package cutline.runtime.memory;

import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Connects processes in one JVM. It has no thread or clock of its own, so with a single thread,
 * events always happen in the same order.
 *
 * <p>Frames that arrive while their receiver is handling earlier frames are delivered afterwards.
 */
public final class MemoryNetwork {

  /** Decides when frames arrive. */
  public interface Carrier {

    /**
     * Called for each group of frames that is sent. The arrivals may run late and in any order, and
     * each connection still keeps the order of its frames.
     */
    void carry(String from, String to, Runnable arrival);
  }

  private final Map<String, Transport.Acceptor> acceptors = new ConcurrentHashMap<>();
  private final List<MemoryConnection> ends = new CopyOnWriteArrayList<>();
  private final Set<Set<String>> partitions = ConcurrentHashMap.newKeySet();
  private final Carrier carrier;

  /** Creates a network that delivers frames at once, on the thread that sends them. */
  public MemoryNetwork() {
    this((from, to, arrival) -> arrival.run());
  }

  /** Creates a network with delays. */
  public MemoryNetwork(Carrier carrier) {
    this.carrier = carrier;
  }

  /**
   * Makes {@code acceptor} accept all connections to {@code name}. Any earlier acceptor for this
   * name is replaced.
   */
  public void listen(String name, Transport.Acceptor acceptor) {
    acceptors.put(name, acceptor);
  }

  /** Removes an acceptor and ends its connections, as if its process had crashed. */
  public void leave(String name) {
    acceptors.remove(name);
    ends.stream().filter(end -> end.isOf(name)).forEach(MemoryConnection::cut);
  }

  /** Ends all connections between two processes. Undelivered frames are lost. */
  public void cut(String a, String b) {
    ends.stream().filter(end -> end.isOf(a) && end.isOf(b)).forEach(MemoryConnection::cut);
  }

  /** Like {@link #cut}, but the processes can't connect again until you call {@link #heal}. */
  public void partition(String a, String b) {
    partitions.add(pair(a, b));
    cut(a, b);
  }

  /** Undoes {@link #partition}. */
  public void heal(String a, String b) {
    partitions.remove(pair(a, b));
  }

  /** Returns whether both processes are listening, and no partition separates them. */
  public boolean canConnect(String a, String b) {
    return acceptors.containsKey(a) && acceptors.containsKey(b) && !partitions.contains(pair(a, b));
  }

  private static Set<String> pair(String a, String b) {
    return new TreeSet<>(List.of(a, b));
  }

  /** Returns the transport with which the process {@code from} dials others. */
  public Transport transport(String from) {
    return (to, dialer) -> {
      Transport.Acceptor acceptor = acceptors.get(to);
      if (acceptor == null || partitions.contains(pair(from, to))) {
        dialer.failed(DialFailure.absent("no process is listening as " + to));
        return;
      }
      MemoryConnection near = new MemoryConnection(from, to, carrier, ends::remove);
      MemoryConnection far = near.otherEnd();
      ends.addAll(List.of(near, far));
      Transport.Receiver dialed = dialer.connected(near);
      Transport.Receiver accepted = acceptor.accepted(far);
      near.open(dialed);
      far.open(accepted);
    };
  }
}
