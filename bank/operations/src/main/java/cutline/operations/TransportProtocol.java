package cutline.operations;

import cutline.bank.config.ConfigurationException;
import cutline.core.ChannelOrder;
import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.quic.QuicNetwork;
import cutline.runtime.files.UserKey;
import cutline.runtime.network.Network;
import cutline.tcp.TcpNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code --transport}: TCP with FIFO channels, or QUIC over UDP with non-FIFO
 * channels.
 */
public enum TransportProtocol {
  TCP(ChannelOrder.FIFO),
  UDP(ChannelOrder.NON_FIFO);

  private final ChannelOrder order;

  TransportProtocol(ChannelOrder order) {
    this.order = order;
  }

  public ChannelOrder order() {
    return order;
  }

  /**
   * Opens a network without TLS certificates. Other processes on this machine must belong to the
   * same user, but connections from other machines are accepted without a check.
   */
  public Network open() throws ConfigurationException, UnavailableException {
    return open(null);
  }

  /**
   * Opens a network that authenticates both ends of each connection. It uses the certificate in the
   * directory {@code tls}. If that is {@code null}, this method does the same as {@link #open()}.
   */
  public Network open(@Nullable Path tls) throws ConfigurationException, UnavailableException {
    try {
      Credentials credentials = tls == null ? null : new Credentials(tls);
      // Declare this variable with an interface type. If its type were a class, the JVM would load
      // the classes of both protocols to verify this method.
      Network network;
      if (this == UDP) {
        network = new QuicNetwork(1, ConnectionLimits.DEFAULT, credentials);
      } else {
        network = new TcpNetwork(1, ConnectionLimits.DEFAULT, credentials);
      }
      if (credentials == null && network instanceof NettyNetwork ours) {
        ours.requireSameUser(UserKey.ofThisUser());
      }
      return network;
    } catch (IOException | UncheckedIOException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    } catch (UnsupportedOperationException e) {
      throw new UnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Formats a port or an address for display. Only UDP is mentioned, because users expect TCP. */
  public String at(String where) {
    return this == UDP ? where + " (UDP)" : where;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<TransportProtocol> of(String word) {
    return Arrays.stream(values()).filter(each -> each.word().equals(word)).findFirst();
  }

  public static TransportProtocol of(ChannelOrder order) {
    return order == ChannelOrder.FIFO ? TCP : UDP;
  }
}
