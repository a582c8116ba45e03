package cutline.simulation;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection. After a frame is lost, no later frame arrives, and eventually both ends
 * notice that the connection is broken.
 */
final class SimulatedConnection implements Connection {

  private record Arrival(List<byte[]> frames, boolean isDuplicate) {}

  private final SimulatedNetwork network;
  private final SimulatedProcess host;
  private final int incarnation;
  final SimulatedConnection other;
  private Transport.@Nullable Receiver receiver;

  /**
   * The virtual time at which the first frame sent from this end arrives, or 0 if none has been
   * sent.
   */
  private long firstArrival;

  private long lastArrival;
  private boolean losesNewFrames;
  private boolean losesFramesInFlight;

  /** Whether this end no longer sends or receives frames. */
  private boolean over;

  /** Whether the process at this end knows that the connection has ended. */
  private boolean closed;

  private boolean paused;
  private final Queue<Arrival> waiting = new ArrayDeque<>();

  private SimulatedConnection(
      SimulatedNetwork network,
      SimulatedProcess host,
      SimulatedProcess peer,
      @Nullable SimulatedConnection other) {
    this.network = network;
    this.host = host;
    this.incarnation = host.incarnation();
    this.other = other == null ? new SimulatedConnection(network, peer, host, this) : other;
    host.connections.add(this);
  }

  static SimulatedConnection between(
      SimulatedNetwork network, SimulatedProcess dialing, SimulatedProcess accepting) {
    return new SimulatedConnection(network, dialing, accepting, null);
  }

  void open(Transport.Receiver to) {
    receiver = to;
  }

  private int from() {
    return host.process();
  }

  private int to() {
    return other.host.process();
  }

  private long now() {
    return network.eventQueue.now();
  }

  @Override
  public String remote() {
    return other.host.name();
  }

  @Override
  public void send(List<byte[]> frames) {
    for (byte[] frame : frames) {
      if (frame.length == 0 || frame.length > MAX_FRAME) {
        throw new IllegalArgumentException("a frame of " + frame.length + " bytes");
      }
    }
    host.mayDieSending();
    if (over || losesNewFrames || frames.isEmpty()) {
      return;
    }
    List<byte[]> leaving = network.injector.outgoingFrames(from(), to(), frames);
    if (network.isLost(from(), to())) {
      int arrive = network.draw(from(), to(), leaving.size());
      transmit(leaving.subList(0, arrive), false);
      losesNewFrames = true;
      breakConnection();
    } else {
      transmit(leaving, false);
      if (network.isDuplicated(from(), to())) {
        transmit(leaving, true);
      }
    }
  }

  private void transmit(List<byte[]> frames, boolean isDuplicate) {
    if (frames.isEmpty()) {
      return;
    }
    if (network.isUnordered(from(), to())) {
      frames.forEach(frame -> transmitUnordered(new Arrival(List.of(frame), isDuplicate)));
      return;
    }
    long arrival = now() + network.latency(from(), to());
    if (!network.overtakes(from(), to())) {
      arrival = Math.max(arrival, lastArrival);
      lastArrival = arrival;
    }
    Arrival what = new Arrival(frames, isDuplicate);
    network.eventQueue.at(arrival, () -> other.arrive(what));
  }

  /**
   * Sends a frame on a non-FIFO channel. The frame may overtake any earlier frame except the
   * connection's first.
   */
  private void transmitUnordered(Arrival frame) {
    long arrival = Math.max(now() + network.latency(from(), to()), firstArrival);
    firstArrival = firstArrival == 0 ? arrival : firstArrival;
    lastArrival = Math.max(lastArrival, arrival);
    network.eventQueue.at(arrival, () -> other.arrive(frame));
  }

  private void breakConnection() {
    network.eventQueue.at(now() + network.detectionTime(from(), to()), this::finish);
    network.eventQueue.at(now() + network.detectionTime(to(), from()), other::finish);
  }

  /** Ends the connection because this process has died. Frames in flight may still arrive. */
  void die() {
    over = true;
    closed = true;
    boolean flushed = network.draw(from(), to(), 2) == 0;
    losesFramesInFlight = !flushed;
    long noticed = now() + network.latency(from(), to());
    network.eventQueue.at(flushed ? Math.max(noticed, lastArrival) : noticed, other::finish);
  }

  @Override
  public void close() {
    if (!over) {
      over = true;
      network.eventQueue.at(now(), this::finish);
      network.eventQueue.at(
          Math.max(lastArrival, now() + network.latency(from(), to())), other::finish);
    }
  }

  private void arrive(Arrival arrival) {
    if (over || other.losesFramesInFlight) {
      return;
    }
    if (network.isBlocked(to(), from())) {
      other.losesNewFrames = true;
      other.losesFramesInFlight = true;
      breakConnection();
    } else if (paused) {
      waiting.add(arrival);
    } else {
      handOver(arrival);
    }
  }

  private void handOver(Arrival arrival) {
    Transport.Receiver to = Objects.requireNonNull(receiver);
    host.countEvent();
    try {
      for (byte[] frame : arrival.frames()) {
        network.addToDigest(to(), from(), frame);
        to.received(network.injector.incomingFrame(host, to(), frame, arrival.isDuplicate()));
      }
    } catch (MalformedException e) {
      over = true;
      other.losesNewFrames = true;
      breakConnection();
    }
    to.batchEnd();
    host.wake();
  }

  private void finish() {
    over = true;
    if (!closed) {
      closed = true;
      host.connections.remove(this);
      if (host.isUp() && host.incarnation() == incarnation) {
        host.countEvent();
        Objects.requireNonNull(receiver).closed();
        host.wake();
      }
    }
  }

  /** Does nothing, because a simulated connection can hold any number of unread frames. */
  @Override
  public void limitUnread(int bytes) {}

  @Override
  public void pauseReading() {
    paused = true;
  }

  @Override
  public void resumeReading() {
    paused = false;
    network.eventQueue.at(
        now(),
        () -> {
          while (!paused && !over && !waiting.isEmpty()) {
            handOver(waiting.remove());
          }
        });
  }
}
