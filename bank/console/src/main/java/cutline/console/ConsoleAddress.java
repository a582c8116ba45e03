package cutline.console;

import java.net.InetAddress;
import java.net.UnknownHostException;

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

  String urlHost() {
    return host.indexOf(':') < 0 ? host : "[" + host + "]";
  }
}
