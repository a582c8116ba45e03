package cutline.bank.config;

import cutline.core.Topology;
import java.net.InetAddress;

/**
 * The name and address of a branch or a client.
 *
 * @param host a host name or an IP address, which isn't resolved here
 * @param port from 1 to 65535
 */
public record Member(String name, String host, int port) {

  /** Maximum length of a DNS name, in characters. */
  private static final int MAX_HOST = 253;

  public Member {
    requireValidName(name);
    if (host.isEmpty()
        || host.length() > MAX_HOST
        || host.codePoints()
            .anyMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c))) {
      throw new IllegalArgumentException("'" + host + "' is not a host name or an address");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " is not between 1 and 65535");
    }
  }

  /** Commas separate the names in messages and lists, so a name can't contain one. */
  public static void requireValidName(String name) {
    Topology.requireValidName(name);
    if (name.contains(",")) {
      throw new IllegalArgumentException("'" + name + "' is not a valid name: use no commas");
    }
  }

  /**
   * Returns whether the host is {@code localhost} or a literal loopback address. Other names aren't
   * looked up, because Debian maps a machine's own name to 127.0.1.1.
   */
  public boolean isLoopback() {
    return isLoopbackHost(host);
  }

  public static boolean isLoopbackHost(String host) {
    try {
      return host.equalsIgnoreCase("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
