package cutline.quic;

import cutline.netty.CertifiedKey;
import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS settings, which QUIC always needs. Without credentials, a server makes up a
 * certificate that nobody checks, so anyone can impersonate it.
 */
final class QuicTls {

  /** QUIC's exceptions don't say why a handshake has failed, so this names the likely reasons. */
  static final String UNTRUSTED =
      "a certificate is not trusted: check its authority, its expiry and both machines' clocks";

  private static final String PROTOCOL = "cutline/" + NettyNetwork.VERSION;

  private QuicTls() {}

  static QuicSslContext server(@Nullable Credentials credentials) {
    QuicSslContextBuilder builder =
        credentials == null
            ? anonymous()
            : QuicSslContextBuilder.forServer(
                    credentials.file(Credentials.KEY),
                    null,
                    credentials.file(Credentials.CERTIFICATE))
                .trustManager(credentials.file(Credentials.AUTHORITY))
                .clientAuth(ClientAuth.REQUIRE);
    return builder.applicationProtocols(PROTOCOL).build();
  }

  static QuicSslContext client(@Nullable Credentials credentials) {
    QuicSslContextBuilder builder = QuicSslContextBuilder.forClient();
    if (credentials == null) {
      builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
    } else {
      builder
          .keyManager(
              credentials.file(Credentials.KEY), null, credentials.file(Credentials.CERTIFICATE))
          .trustManager(credentials.file(Credentials.AUTHORITY))
          .endpointIdentificationAlgorithm(null);
    }
    return builder.applicationProtocols(PROTOCOL).build();
  }

  private static QuicSslContextBuilder anonymous() {
    CertifiedKey throwaway = CertifiedKey.selfSigned("anybody");
    return QuicSslContextBuilder.forServer(throwaway.key(), null, throwaway.certificate());
  }
}
