package cutline.runtime.network;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address that a user has written as {@code host:port}, with brackets around an IPv6 address.
 */
public record HostAndPort(String host, int port) {

  /** Unlike {@code URI}, this accepts underscores, which are common in containers' names. */
  private static final Pattern FORM =
      Pattern.compile("(?:\\[([0-9A-Fa-f:.]+(?:%[\\w.-]+)?)]|([\\p{L}\\w.-]{1,253})):(\\d{1,5})");

  /** Returns empty if the text has another form. Doesn't check the port's range. */
  public static Optional<HostAndPort> parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      return Optional.empty();
    }
    String host = form.group(1) == null ? form.group(2) : form.group(1);
    return Optional.of(new HostAndPort(host, Integer.parseInt(form.group(3))));
  }

  /** Returns this address, without looking up the host. */
  public InetSocketAddress unresolved() {
    return InetSocketAddress.createUnresolved(host, port);
  }
}
