package cutline.console;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The host and port on which the console listens. */
public record ConsoleAddress(String host, int port) {

  public static final String LOOPBACK = "127.0.0.1";
  private static final int MAX_PORT = 65_535;

  /** Parses {@code PORT}, {@code :PORT} or {@code ADDRESS:PORT}. */
  public static ConsoleAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 1 ? LOOPBACK : text.substring(0, colon);
    String port = text.substring(colon + 1);
    if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > MAX_PORT) {
      throw new IllegalArgumentException(
          "'%s' is invalid: enter a port from 0 to 65535, ADDRESS:PORT, or off".formatted(text));
    }
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    ConsoleAddress address = new ConsoleAddress(host, Integer.parseInt(port));
    if (address.resolved().isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "%s means every address of this machine; enter the address that browsers will use"
              .formatted(host));
    }
    return address;
  }

  InetAddress resolved() {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("unknown address " + host, e);
    }
  }

  public boolean isPublic() {
    return !resolved().isLoopbackAddress();
  }

  ConsoleAddress with(int other) {
    return new ConsoleAddress(host, other);
  }

  String authority() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  /** Returns every {@code Host} header that a browser may send to this address. */
  Set<String> hosts() {
    Set<String> hosts = new LinkedHashSet<>();
    hosts.add(authority());
    if (!isPublic()) {
      hosts.add("localhost:" + port);
      hosts.add((resolved() instanceof Inet6Address ? "[::1]:" : LOOPBACK + ":") + port);
    }
    if (port == 80) {
      // Browsers leave out port 80, because it is the default.
      List.copyOf(hosts).forEach(name -> hosts.add(name.substring(0, name.lastIndexOf(':'))));
    }
    return hosts;
  }
}
