package cutline.quic;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Forwards datagrams between clients and a server, and can lose, duplicate and delay them. */
@SuppressWarnings("FutureReturnValueIgnored") // Only sends to a closed socket can fail.
final class BadWire implements AutoCloseable {

  private static final int MAX_DATAGRAM = 65_536;

  private final InetSocketAddress target;
  private final Random random;
  private final DatagramSocket front;
  private final Map<SocketAddress, DatagramSocket> backs = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<byte[]> toServer = new CopyOnWriteArrayList<>();

  private volatile double lost;
  private volatile double duplicated;
  private volatile Duration jitter = Duration.ZERO;
  private volatile Duration latency = Duration.ZERO;
  private volatile boolean recording;
  private volatile boolean losing;
  private volatile boolean cut;

  private BadWire(InetSocketAddress target, long seed) throws IOException {
    this.target = target;
    random = new Random(seed);
    front = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(() -> forward(front, null));
  }

  static BadWire to(InetSocketAddress target, long seed) throws IOException {
    return new BadWire(target, seed);
  }

  /** Sets the percentages of datagrams to lose and to duplicate, and the maximum random delay. */
  BadWire disturb(double lostPercent, double doubledPercent, Duration delayedUpTo) {
    lost = lostPercent / 100;
    duplicated = doubledPercent / 100;
    jitter = delayedUpTo;
    return this;
  }

  BadWire latency(Duration each) {
    latency = each;
    return this;
  }

  void loseNext() {
    losing = true;
  }

  /** Whether {@link #loseNext} has been called, but no datagram has been lost since. */
  boolean isLosing() {
    return losing;
  }

  BadWire record() {
    recording = true;
    return this;
  }

  List<byte[]> recorded() {
    return toServer;
  }

  void cut() {
    cut = true;
  }

  InetSocketAddress address() {
    return (InetSocketAddress) front.getLocalSocketAddress();
  }

  private void forward(DatagramSocket in, @Nullable SocketAddress sender) {
    byte[] buffer = new byte[MAX_DATAGRAM];
    DatagramPacket packet = new DatagramPacket(buffer, MAX_DATAGRAM);
    try {
      while (true) {
        packet.setLength(MAX_DATAGRAM);
        in.receive(packet);
        byte[] bytes = Arrays.copyOf(buffer, packet.getLength());
        if (sender == null) {
          if (losing) {
            losing = false;
            continue;
          }
          if (recording) {
            toServer.add(bytes);
          }
          DatagramSocket back = backs.computeIfAbsent(packet.getSocketAddress(), this::back);
          pass(bytes, back, target);
        } else {
          pass(bytes, front, sender);
        }
      }
    } catch (IOException e) {
      // The socket was closed, so this thread can end.
    }
  }

  private DatagramSocket back(SocketAddress sender) {
    try {
      DatagramSocket back = new DatagramSocket(0, InetAddress.getLoopbackAddress());
      Thread.ofVirtual().start(() -> forward(back, sender));
      return back;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private synchronized void pass(byte[] bytes, DatagramSocket by, SocketAddress to) {
    if (cut || random.nextDouble() < lost) {
      return;
    }
    int copies = random.nextDouble() < duplicated ? 2 : 1;
    for (int copy = 0; copy < copies; copy++) {
      long delay = latency.toNanos() + (long) (random.nextDouble() * jitter.toNanos());
      if (!timer.isShutdown()) {
        timer.schedule(() -> send(bytes, by, to), delay, TimeUnit.NANOSECONDS);
      }
    }
  }

  private static void send(byte[] bytes, DatagramSocket by, SocketAddress to) {
    try {
      by.send(new DatagramPacket(bytes, bytes.length, to));
    } catch (IOException e) {
      // The socket was closed, so the datagram is lost.
    }
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
    front.close();
    backs.values().forEach(DatagramSocket::close);
  }
}
