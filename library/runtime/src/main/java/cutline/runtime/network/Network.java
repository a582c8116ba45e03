package cutline.runtime.network;

import cutline.core.ChannelOrder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Connects processes in this JVM to processes in other JVMs. Several processes may share a network.
 *
 * <p>The methods of a {@link Transport.Receiver} are called on the network's threads. A receiver
 * that blocks holds up all other connections on the same thread.
 */
public interface Network extends AutoCloseable {

  /** Returns whether this network's connections keep frames in order. */
  ChannelOrder order();

  /**
   * Starts a server that passes incoming connections to {@code acceptor}. Port 0 stands for any
   * free port.
   *
   * @throws IOException if the address can't be used; the message is a sentence that says why
   */
  Server listen(InetSocketAddress bind, Transport.Acceptor acceptor) throws IOException;

  /**
   * Tries once to connect to an address. The result is passed to {@code dialer} exactly once, on
   * any thread.
   */
  void dial(InetSocketAddress address, Transport.Dialer dialer);

  /**
   * Returns a transport that looks up the address of a process in {@code addresses}. You may change
   * the map later if it is thread-safe. If processes must prove their identity, the transport
   * closes any connection to the wrong process.
   */
  default Transport transport(Map<String, InetSocketAddress> addresses) {
    return (peer, dialer) -> {
      InetSocketAddress address = addresses.get(peer);
      if (address == null) {
        dialer.failed(DialFailure.of("the address of " + peer + " is unknown"));
      } else {
        dial(address, new VerifyingDialer(peer, dialer));
      }
    };
  }

  /**
   * Returns the executor of one of the network's threads. A process handles messages faster if it
   * also runs on this thread.
   */
  ScheduledExecutorService executor();

  /**
   * Ends all connections, and waits for the network's threads to stop. Must not be called on one of
   * these threads.
   */
  @Override
  void close();

  /** A listening socket and the connections that it has accepted. */
  interface Server extends AutoCloseable {

    /**
     * Returns the address that this server listens on. If port 0 was requested, the address
     * contains the actual port.
     */
    InetSocketAddress address();

    /**
     * Stops listening, closes all accepted connections, and waits for them to end. Must not be
     * called on one of the network's threads.
     */
    @Override
    void close();
  }
}
