package cutline.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures a lower bound for the duration of a snapshot. Threads exchange as many datagrams as a
 * snapshot has markers and reports, and do nothing else.
 */
final class Floor implements AutoCloseable {

  /**
   * The size of each socket's receive buffer. If a buffer is full, the operating system drops
   * datagrams, and the measurement would wait for them forever.
   */
  private static final int BUFFER_BYTES = 1 << 20;

  private final List<DatagramChannel> members = new ArrayList<>();
  private int round;

  Floor(int size) throws IOException {
    for (int member = 0; member < size; member++) {
      members.add(
          DatagramChannel.open()
              .setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES)
              .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    }
    for (DatagramChannel member : members.subList(1, size)) {
      Thread.ofPlatform().name("floor").daemon().start(() -> takePart(member));
    }
  }

  Duration round() throws IOException {
    DatagramChannel first = members.getFirst();
    long start = System.nanoTime();
    tellOthers(first, ++round);
    // The first member receives two datagrams from every other member: one in place of a marker,
    // and one in place of a report.
    for (int heard = 0; heard < 2 * (members.size() - 1); heard++) {
      var _ = hear(first);
    }
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private void takePart(DatagramChannel self) {
    try {
      int current = 0;
      int heard = 0;
      while (true) {
        int next = hear(self);
        if (next != current) {
          current = next;
          heard = 0;
          tellOthers(self, next);
        }
        if (++heard == members.size() - 1) {
          tell(self, members.getFirst(), next);
        }
      }
    } catch (ClosedChannelException e) {
      // The socket was closed at the end of the measurement.
    } catch (IOException e) {
      System.err.println("can't measure the figure named floor: " + e.getMessage());
    }
  }

  private void tellOthers(DatagramChannel self, int which) throws IOException {
    for (DatagramChannel member : members) {
      if (!member.equals(self)) {
        tell(self, member, which);
      }
    }
  }

  private static void tell(DatagramChannel self, DatagramChannel member, int which)
      throws IOException {
    self.send(ByteBuffer.allocate(Integer.BYTES).putInt(which).flip(), member.getLocalAddress());
  }

  private static int hear(DatagramChannel self) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(Integer.BYTES);
    self.receive(message);
    return message.flip().getInt();
  }

  @Override
  public void close() throws IOException {
    for (DatagramChannel member : members) {
      member.close();
    }
  }
}
