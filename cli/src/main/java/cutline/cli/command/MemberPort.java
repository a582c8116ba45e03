package cutline.cli.command;

import cutline.runtime.network.Connection;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

/**
 * The port of a branch or client. Open it before the store: opening a database takes the member's
 * state over, and a second start by mistake must fail before that. Connections wait for {@link
 * #serve}.
 */
public final class MemberPort implements AutoCloseable {

  private final CompletableFuture<Transport.Acceptor> acceptor = new CompletableFuture<>();
  private final Network.Server server;

  public MemberPort(Network network, String address, int port) throws CommandException {
    try {
      server =
          network.listen(
              new InetSocketAddress(address, port),
              connection -> acceptor.join().accepted(connection));
    } catch (IOException e) {
      throw new CommandException(ExitCode.NETWORK, String.valueOf(e.getMessage()));
    }
  }

  public int number() {
    return server.address().getPort();
  }

  /** Passes all connections to the member. Close the result before the member's store. */
  public Network.Server serve(Transport.Acceptor member) {
    acceptor.complete(member);
    return server;
  }

  @Override
  public void close() {
    if (acceptor.complete(MemberPort::refuse)) {
      server.close();
    }
  }

  private static Transport.Receiver refuse(Connection connection) {
    connection.close();
    return new Transport.Receiver() {
      @Override
      public void received(byte[] frame) {}

      @Override
      public void closed() {}
    };
  }
}
