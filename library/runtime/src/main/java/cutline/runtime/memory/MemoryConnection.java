package cutline.runtime.memory;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a connection between two processes in the same JVM. */
final class MemoryConnection implements Connection {

  private static final System.Logger LOG = System.getLogger(MemoryConnection.class.getName());

  private final String local;
  private final String remote;
  private final MemoryNetwork.Carrier carrier;
  private final Consumer<MemoryConnection> whenClosed;
  private final MemoryConnection other;

  // All fields below except the volatile one are guarded by this object's lock.

  /** Frames in flight to this end. An empty list marks the end of the connection. */
  private final Queue<List<byte[]>> inFlight = new ArrayDeque<>();

  /** Frames that have arrived, but haven't been delivered yet. */
  private final Queue<List<byte[]>> arrived = new ArrayDeque<>();

  private Transport.@Nullable Receiver receiver;
  private boolean paused;

  /**
   * Whether new frames must wait, because the connection isn't open yet or a thread is already
   * delivering frames.
   */
  private boolean busy = true;

  private boolean ended;

  private volatile boolean cut;

  MemoryConnection(
      String local,
      String remote,
      MemoryNetwork.Carrier carrier,
      Consumer<MemoryConnection> whenClosed) {
    this.carrier = carrier;
    this.local = local;
    this.remote = remote;
    this.whenClosed = whenClosed;
    this.other = new MemoryConnection(this);
  }

  private MemoryConnection(MemoryConnection other) {
    this.local = other.remote;
    this.remote = other.local;
    this.carrier = other.carrier;
    this.whenClosed = other.whenClosed;
    this.other = other;
  }

  MemoryConnection otherEnd() {
    return other;
  }

  boolean isOf(String name) {
    return local.equals(name) || remote.equals(name);
  }

  void open(Transport.Receiver to) {
    synchronized (this) {
      receiver = to;
      busy = false;
    }
    handOver();
  }

  @Override
  public String remote() {
    return remote;
  }

  @Override
  public void send(List<byte[]> frames) {
    for (byte[] frame : frames) {
      if (frame.length == 0 || frame.length > MAX_FRAME) {
        throw new IllegalArgumentException("a frame can't have " + frame.length + " bytes");
      }
    }
    if (!frames.isEmpty() && !hasEnded()) {
      other.expect(List.copyOf(frames));
    }
  }

  private synchronized boolean hasEnded() {
    return ended;
  }

  @Override
  public void close() {
    drop();
    other.expect(List.of());
  }

  /** Ends the connection on both sides and drops all undelivered frames. */
  void cut() {
    drop();
    other.drop();
  }

  @Override
  public synchronized void pauseReading() {
    paused = true;
  }

  @Override
  public void limitUnread(int bytes) {}

  @Override
  public void resumeReading() {
    synchronized (this) {
      paused = false;
    }
    handOver();
  }

  private void expect(List<byte[]> frames) {
    synchronized (this) {
      inFlight.add(frames);
    }
    carrier.carry(remote, local, this::arrive);
  }

  private void arrive() {
    synchronized (this) {
      List<byte[]> frames = inFlight.remove();
      if (!ended) {
        arrived.add(frames);
        ended = frames.isEmpty();
      }
    }
    handOver();
  }

  /** Ends the connection at this end, drops the undelivered frames, and tells the receiver once. */
  private void drop() {
    synchronized (this) {
      cut = true;
      boolean isTold = ended && arrived.isEmpty();
      arrived.clear();
      if (!isTold) {
        arrived.add(List.of());
      }
      ended = true;
    }
    handOver();
  }

  /**
   * Returns the next frames to deliver; {@code null} if there are none. The end is delivered even
   * during a pause.
   */
  private synchronized @Nullable List<byte[]> next() {
    List<byte[]> first = arrived.peek();
    busy = first != null && (first.isEmpty() || !paused);
    return busy ? arrived.poll() : null;
  }

  /** Delivers the frames that have arrived, unless another call is already doing that. */
  private void handOver() {
    synchronized (this) {
      if (busy) {
        return;
      }
      busy = true;
    }
    Transport.Receiver to = Objects.requireNonNull(receiver);
    for (List<byte[]> frames = next(); frames != null; frames = next()) {
      if (frames.isEmpty()) {
        whenClosed.accept(this);
        to.closed();
      } else {
        handOver(frames, to);
      }
    }
  }

  private void handOver(List<byte[]> frames, Transport.Receiver to) {
    try {
      for (byte[] frame : frames) {
        if (cut) {
          break;
        }
        to.received(frame);
      }
    } catch (MalformedException | RuntimeException e) {
      // This runs on the sender's thread, so log the receiver's exception instead of throwing it.
      LOG.log(System.Logger.Level.ERROR, local + " can't handle a frame from " + remote, e);
      cut();
    }
    to.batchEnd();
  }
}
