package cutline.cli.command;

import cutline.runtime.network.HostAndPort;
import java.net.InetSocketAddress;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and formats {@code HOST:PORT}, with brackets around an IPv6 address. */
public final class HostPort implements ITypeConverter<InetSocketAddress> {

  @Override
  public InetSocketAddress convert(String text) {
    HostAndPort address =
        HostAndPort.parse(text)
            .orElseThrow(() ->
                new TypeConversionException(
                    "'"
                        + text
                        + "' is not of the form HOST:PORT, such as localhost:9091 or [::1]:9091"));
    if (address.port() < 1 || address.port() > 65_535) {
      throw new TypeConversionException("port " + address.port() + " is not between 1 and 65535");
    }
    return address.unresolved();
  }

  public static String text(String host, int port) {
    return (host.indexOf(':') < 0 ? "%s:%d" : "[%s]:%d").formatted(host, port);
  }
}
