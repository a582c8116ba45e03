package cutline.quic;

import cutline.netty.Credentials;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS settings, which QUIC always needs. Without credentials, all servers use a
 * certificate whose private key is part of this program, so anyone can impersonate a server.
 */
final class QuicTls {

  private static final String PROTOCOL = "cutline/2";
  private static final String ANYBODY = "anybody";

  private QuicTls() {}

  static QuicSslContext server(@Nullable Credentials credentials) {
    QuicSslContextBuilder builder =
        credentials == null
            ? QuicSslContextBuilder.forServer(anybody(), ANYBODY)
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

  private static KeyManagerFactory anybody() {
    try (InputStream in = QuicTls.class.getResourceAsStream(ANYBODY + ".p12")) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(Objects.requireNonNull(in), ANYBODY.toCharArray());
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, ANYBODY.toCharArray());
      return keys;
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError("the file is part of this program", e);
    }
  }
}
