package cutline.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Ports on the loopback interface. */
public final class Ports {

  /** Holding the UDP port of the same number reserves a port, also against other JVMs. */
  private static final Set<DatagramSocket> RESERVATIONS = ConcurrentHashMap.newKeySet();

  private Ports() {}

  /** Returns a free port that outgoing connections can't take, because they use higher ports. */
  public static int free() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      if (reserve(port) && !isListening(port)) {
        return port;
      }
    }
  }

  private static boolean reserve(int port) {
    try {
      return RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
    } catch (BindException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static boolean isListening(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
