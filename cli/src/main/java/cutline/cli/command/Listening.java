package cutline.cli.command;

import cutline.operations.Protocol;
import cutline.runtime.Network;
import cutline.runtime.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

public final class Listening {

  private Listening() {}

  /**
   * Refuses an address that other machines can reach, unless {@code insecure} is set.
   *
   * @param what the address as the user specified it, such as {@code --bind 0.0.0.0}
   */
  public static void check(
      CommandSpec spec, Protocol protocol, String what, String address, boolean insecure) {
    try {
      if (!InetAddress.getByName(address).isLoopbackAddress() && !insecure) {
        throw new ParameterException(
            spec.commandLine(),
            what
                + " can be reached from other machines, and connections are "
                + (protocol == Protocol.TCP
                    ? "neither encrypted nor authenticated"
                    : "encrypted but not authenticated: anyone could be at the other end")
                + "; add --tls DIR (see ./cutline certificates), or --insecure to accept this"
                + " risk");
      }
    } catch (UnknownHostException e) {
      throw new ParameterException(spec.commandLine(), what + ": no such address", e);
    }
  }

  public static Network.Server listen(
      Network network, String address, int port, Transport.Acceptor acceptor)
      throws CommandException {
    try {
      return network.listen(new InetSocketAddress(address, port), acceptor);
    } catch (IOException e) {
      throw new CommandException(ExitCode.NETWORK, String.valueOf(e.getMessage()));
    }
  }
}
