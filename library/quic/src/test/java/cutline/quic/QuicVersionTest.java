package cutline.quic;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.netty.CertifiedKey;
import cutline.netty.ConnectionLimits;
import cutline.netty.Sockets;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class QuicVersionTest {

  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final QuicNetwork network =
      new QuicNetwork(
          1, new ConnectionLimits(End.TIMEOUT, Duration.ofSeconds(1), 3, 5, 1 << 20), null);

  @AfterEach
  void end() {
    network.close();
  }

  @Test
  void aListenerWithAnotherVersionIsRefused() throws Exception {
    CertifiedKey key = CertifiedKey.selfSigned("old");
    var tls =
        QuicSslContextBuilder.forServer(key.key(), null, key.certificate())
            .applicationProtocols("cutline/2")
            .build();
    var codec =
        QuicCodecs.server(() -> tls)
            .tokenHandler(new AddressTokens())
            .streamHandler(QuicCodecs.streams())
            .build();
    var old =
        new Bootstrap()
            .group((EventLoop) network.executor())
            .channel(Sockets.best().datagrams)
            .handler(codec)
            .bind(ANY)
            .sync()
            .channel();
    Dial dial = new Dial();
    network.dial((InetSocketAddress) old.localAddress(), dial);
    assertThat(dial.failure()).contains("another version");
  }
}
