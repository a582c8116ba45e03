package cutline.cli.command;

import cutline.bank.config.Member;
import cutline.operations.TransportProtocol;
import java.net.InetAddress;
import java.net.UnknownHostException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Decides where a branch or a client listens. */
public final class ListenAddress {

  public static final String LOOPBACK = "127.0.0.1";

  /** Includes the IPv6 addresses. */
  public static final String ALL = "0.0.0.0";

  private ListenAddress() {}

  /**
   * Returns whether {@code --tls} is on the command line. A forgotten {@code CUTLINE_TLS} must not
   * open a port to other machines.
   */
  public static boolean hasTlsOption(CommandSpec spec) {
    return spec.commandLine().getParseResult().hasMatchedOption("--tls");
  }

  /**
   * Returns the value of {@code --bind}. Refuses an address that other machines can reach, unless
   * {@code mayBeOpen} is set.
   */
  public static String checked(
      CommandSpec spec, TransportProtocol protocol, String bind, boolean mayBeOpen) {
    String what = "--bind " + bind;
    try {
      InetAddress address = InetAddress.getByName(bind);
      UsageErrors.require(
          spec,
          !address.isLoopbackAddress() || Member.isLoopbackHost(bind),
          "%s means %s here, which other machines can't reach; leave out --bind, or give an IP address"
              .formatted(what, address.getHostAddress()));
      if (!address.isLoopbackAddress() && !mayBeOpen) {
        throw new ParameterException(
            spec.commandLine(),
            what
                + " can be reached from other machines, and connections are "
                + (protocol == TransportProtocol.TCP
                    ? "neither encrypted nor authenticated"
                    : "encrypted but not authenticated: anyone could be at the other end")
                + "; add --tls DIR (see ./cutline certificates), or --insecure to accept this"
                + " risk");
      }
      return bind;
    } catch (UnknownHostException e) {
      throw new ParameterException(spec.commandLine(), what + ": no such address", e);
    }
  }
}
