package cutline.runtime.node;

import cutline.runtime.Connection;
import cutline.runtime.Transport;
import cutline.runtime.wire.Frame;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Lets several processes share one address. The first frame on a connection names the process that
 * should get the connection. If there is no process with this name, the first process in the map
 * gets the connection.
 */
public final class SharedAddress implements Transport.Acceptor {

  private final SequencedMap<String, Transport.Acceptor> acceptors;

  /** Takes the acceptors of one or more processes, by name. */
  public SharedAddress(SequencedMap<String, ? extends Transport.Acceptor> acceptors) {
    this.acceptors = new LinkedHashMap<>(acceptors);
  }

  private Transport.Acceptor wanted(Frame first) {
    String name = first.hasHello() ? first.getHello().getTo() : first.getTo();
    return acceptors.getOrDefault(name, acceptors.firstEntry().getValue());
  }

  @Override
  public Transport.Receiver accepted(Connection connection) {
    return new FirstFrame(first -> wanted(first).accepted(connection));
  }
}
