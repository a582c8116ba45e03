package cutline.grader;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A fresh TCP port for a branch.
 *
 * @param reservation a UDP port that stands for this port, so that other graders don't choose it
 * @param hosts this machine's addresses. Some branches listen only on that of the machine's name.
 */
record BranchPort(int number, DatagramSocket reservation, List<InetAddress> hosts) {

  // Operating systems don't assign the ports in this range automatically.
  private static final int FIRST = 20_000;
  private static final int LAST = 32_000;

  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  static BranchPort reserve() throws IOException {
    // On Debian, the machine's name stands for 127.0.1.1.
    List<InetAddress> hosts =
        new ArrayList<>(
            List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("127.0.1.1")));
    NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(host -> !host.isLinkLocalAddress())
        .forEach(hosts::add);
    for (int port : ThreadLocalRandom.current().ints(1_000, FIRST, LAST).toArray()) {
      DatagramSocket reservation = new DatagramSocket(null);
      try (Socket test = new Socket()) {
        reservation.bind(new InetSocketAddress(hosts.getFirst(), port - (LAST - FIRST)));
        test.bind(new InetSocketAddress(port));
        return new BranchPort(port, reservation, hosts);
      } catch (BindException e) {
        reservation.close();
      }
    }
    throw new IOException("no port between %d and %d is free".formatted(FIRST, LAST));
  }

  /** Returns {@code null} if the branch isn't listening yet. */
  @Nullable SocketChannel connect() {
    for (InetAddress host : hosts) {
      try {
        SocketChannel channel = SocketChannel.open();
        channel.socket().connect(new InetSocketAddress(host, number), CONNECT_TIMEOUT_MILLIS);
        return channel;
      } catch (IOException e) {
        // The failed attempt has closed the channel.
      }
    }
    return null;
  }
}
