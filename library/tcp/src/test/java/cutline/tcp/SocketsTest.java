package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.netty.ConnectionLimits;
import cutline.netty.Sockets;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;

class SocketsTest {

  /** By default, the operating system checks an idle connection only after two hours. */
  @Test
  void theJdksSocketsAlsoNoticeASilentHostSoon() {
    NioSocketChannel channel = new NioSocketChannel();
    try (TcpNetwork network = new TcpNetwork(1, ConnectionLimits.DEFAULT, Sockets.NIO, null)) {
      network.configure(channel);
      assertThat(channel.config().isKeepAlive()).isTrue();
      assertThat(
              channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)))
          .isEqualTo(5);
      assertThat(
              channel
                  .config()
                  .getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL)))
          .isEqualTo(2);
      assertThat(
              channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT)))
          .isEqualTo(3);
    } finally {
      channel.unsafe().closeForcibly();
    }
  }
}
