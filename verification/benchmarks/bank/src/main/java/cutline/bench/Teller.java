package cutline.bench;

import cutline.bank.client.Client;
import cutline.operations.TransportProtocol;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server process with two durable branches, and its clients' connections. The bank's own protocol
 * has no request that waits until a transfer has arrived.
 */
final class Teller implements PostgresComparison.Server, AutoCloseable {

  private static final int ACCOUNTS = PostgresComparison.ACCOUNTS;

  private final Child server;
  private final List<SocketChannel> connections = new ArrayList<>();

  Teller(Setting setting) throws Exception {
    server = new Child(Teller.class, setting.protocol(), setting.directory());
    long port = server.readNumber();
    for (int i = 0; i < PostgresComparison.MAX_CLIENTS; i++) {
      connections.add(Child.connect(port));
    }
  }

  @Override
  public void transfer(int client, int[] from, int[] to) throws IOException {
    ByteBuffer request =
        ByteBuffer.allocate(Integer.BYTES * (1 + 2 * from.length)).putInt(from.length);
    for (int i = 0; i < from.length; i++) {
      request.putInt(from[i]).putInt(to[i]);
    }
    connections.get(client).write(request.flip());
    if (connections.get(client).read(request.clear()) < 0) {
      throw new EOFException("the teller has stopped; see its output above");
    }
  }

  @Override
  public void close() {
    server.close();
  }

  /** Runs the server until standard input ends. A transfer's amount identifies its client. */
  static void main(String[] arguments) throws Exception {
    List<Session> sessions = new CopyOnWriteArrayList<>();
    try (EmbeddedBank bank =
            new EmbeddedBank(
                TransportProtocol.valueOf(arguments[0]),
                2,
                Path.of(arguments[1]),
                ACCOUNTS,
                amount -> sessions.get((int) amount - 1).credited());
        ServerSocketChannel listener = ServerSocketChannel.open().bind(Child.loopback(0))) {
      IO.println(listener.socket().getLocalPort());
      while (sessions.size() < PostgresComparison.MAX_CLIENTS) {
        Socket socket =
            listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true).socket();
        Session session = new Session(socket, sessions.size() + 1, new AtomicInteger());
        sessions.add(session);
        Thread.ofPlatform().daemon().start(() -> session.serve(bank.branches));
      }
      var _ = IO.readln();
    }
  }

  private record Session(Socket socket, int amount, AtomicInteger inFlight) {

    void serve(List<Client> branches) {
      try (DataInputStream in =
          new DataInputStream(new BufferedInputStream(socket.getInputStream()))) {
        while (true) {
          for (int left = inFlight.addAndGet(in.readInt()); left > 0; left--) {
            int from = in.readInt();
            int to = in.readInt();
            var _ =
                branches
                    .get(from / ACCOUNTS)
                    .transfer(
                        branches.get(to / ACCOUNTS).id(), from % ACCOUNTS, to % ACCOUNTS, amount);
          }
        }
      } catch (IOException e) {
        // The benchmark has ended.
      }
    }

    void credited() {
      try {
        if (inFlight.decrementAndGet() == 0) {
          socket.getOutputStream().write(0);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
