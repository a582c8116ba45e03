package cutline.runtime.network;

import cutline.runtime.encoding.MalformedException;
import java.time.Duration;

/**
 * Connects processes and carries frames between them. The first frame on a connection always
 * arrives first. Later frames arrive in order if the channels are FIFO, otherwise in any order.
 * Frames are lost only if the connection ends, and the processes then send them again on the next
 * connection.
 */
public interface Transport {

  /**
   * Tries once to connect to a process. The result is passed to {@code dialer} exactly once, on any
   * thread.
   */
  void dial(String peer, Dialer dialer);

  /**
   * Returns at how many addresses a process may be running. A node with standby nodes has several.
   * If something listens at more than one, successive dials take turns among them. Probes take
   * their own turns, so that a series of probes reaches every address, whatever other dials happen
   * in between.
   */
  default int addresses(String peer) {
    return 1;
  }

  /** Learns how an attempt to connect has ended. */
  interface Dialer {

    /**
     * Returns whether the connection is only for a probe of the start-up check, and not for
     * channels.
     */
    default boolean isProbe() {
      return false;
    }

    /**
     * Returns whether the dial must wait for the address whose turn it is, even if another would
     * answer sooner. The start-up check needs that: it may skip a peer only after it has tried
     * every address.
     */
    default boolean isPatient() {
      return false;
    }

    /**
     * Returns how long to wait for the peer's greeting, once its host has accepted the connection.
     * The network's own limit applies if that is longer.
     */
    default Duration timeout() {
      return Duration.ZERO;
    }

    /** Called before any frame arrives. Returns the receiver for the new connection. */
    Receiver connected(Connection connection);

    /** Called if no connection could be established. */
    void failed(DialFailure failure);
  }

  /** Takes the connections that a server accepts. */
  @FunctionalInterface
  interface Acceptor {

    /** Called before any frame arrives. Returns the receiver for the new connection. */
    Receiver accepted(Connection connection);
  }

  /**
   * Receives the frames that arrive on one connection. Only one thread at a time calls a receiver.
   */
  interface Receiver {

    /** Handles a frame. A {@link MalformedException} makes the transport close the connection. */
    void received(byte[] frame) throws MalformedException;

    /**
     * Called after each group of frames that arrived together, so that the receiver can handle them
     * together. Also called before {@link #closed} if {@link #received} has thrown an exception.
     */
    default void batchEnd() {}

    /** Called exactly once, when the connection has ended and no more frames will arrive. */
    void closed();
  }
}
