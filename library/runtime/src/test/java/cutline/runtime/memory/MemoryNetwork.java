package cutline.runtime.memory;

import cutline.runtime.DialFailure;
import cutline.runtime.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Connects processes in one JVM. Frames are delivered on the thread that sends them, so with a
 * single thread, events always happen in the same order.
 *
 * <p>Frames that arrive while their receiver is handling earlier frames are delivered afterwards.
 */
public final class MemoryNetwork {

  private final Map<String, Transport.Acceptor> acceptors = new ConcurrentHashMap<>();
  private final List<MemoryConnection> ends = new CopyOnWriteArrayList<>();

  /** Creates a network in which nobody is listening yet. */
  public MemoryNetwork() {}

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

  /** Returns the transport with which the process {@code from} dials others. */
  public Transport transport(String from) {
    return (to, dialer) -> {
      Transport.Acceptor acceptor = acceptors.get(to);
      if (acceptor == null) {
        dialer.failed(DialFailure.absent("no process is listening as " + to));
        return;
      }
      MemoryConnection near = new MemoryConnection(from, to, ends::remove);
      MemoryConnection far = near.otherEnd();
      ends.addAll(List.of(near, far));
      Transport.Receiver dialled = dialer.connected(near);
      Transport.Receiver accepted = acceptor.accepted(far);
      near.open(dialled);
      far.open(accepted);
    };
  }
}
