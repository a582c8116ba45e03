package cutline.bench;

import java.io.IOException;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One process of the {@link Floor}. The first process is the initiator. */
final class FloorMember {

  static final byte REQUEST = 0;
  private static final byte MARKER = 1;
  private static final byte REPORT = 2;
  private static final byte STARTED = 3;
  static final byte DECISION = 4;

  private final List<SocketChannel> peers = new ArrayList<>();
  private final List<SocketChannel> clients = new ArrayList<>();
  private final ByteBuffer out = ByteBuffer.allocateDirect(1);
  private long markers;
  private long reports;

  /** The arguments are the number of processes, and the ports of those that started earlier. */
  void main(String[] arguments) throws IOException {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          var _ = IO.readln();
          System.exit(0);
        });
    try (ServerSocketChannel server = ServerSocketChannel.open().bind(Child.loopback(0))) {
      for (int i = 1; i < arguments.length; i++) {
        peers.add(Child.connect(Long.parseLong(arguments[i])));
      }
      IO.println(server.socket().getLocalPort());
      while (peers.size() < Integer.parseInt(arguments[0]) - 1) {
        peers.add(server.accept());
      }
      if (arguments.length == 1) {
        clients.add(server.accept());
      }
    }
    try (Selector selector = Selector.open()) {
      for (SocketChannel each : Stream.concat(peers.stream(), clients.stream()).toList()) {
        each.setOption(StandardSocketOptions.TCP_NODELAY, true)
            .configureBlocking(false)
            .register(selector, SelectionKey.OP_READ);
      }
      serve(selector);
    } catch (SocketException e) {
      // Another process has ended, so the measurement is over.
    }
  }

  private void serve(Selector selector) throws IOException {
    ByteBuffer in = ByteBuffer.allocateDirect(16);
    while (true) {
      selector.select();
      for (SelectionKey key : selector.selectedKeys()) {
        if (((SocketChannel) key.channel()).read(in.clear()) < 0) {
          return;
        }
        for (in.flip(); in.hasRemaining(); ) {
          handle(in.get());
        }
      }
      selector.selectedKeys().clear();
    }
  }

  private void handle(byte message) throws IOException {
    if (message == REQUEST) {
      send(peers, MARKER);
      send(clients, STARTED);
    } else if (message == MARKER && clients.isEmpty()) {
      if (markers % peers.size() == 0) {
        send(peers, MARKER);
      }
      if (++markers % peers.size() == 0) {
        send(peers.subList(0, 1), REPORT);
      }
    } else if (message == REPORT && ++reports % peers.size() == 0) {
      send(peers, DECISION);
      send(clients, DECISION);
    }
  }

  private void send(List<SocketChannel> receivers, byte message) throws IOException {
    for (SocketChannel receiver : receivers) {
      receiver.write(out.clear().put(message).flip());
    }
  }
}
