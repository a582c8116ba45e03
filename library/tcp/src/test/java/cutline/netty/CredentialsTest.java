package cutline.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialsTest {

  @TempDir private Path directory;

  @BeforeEach
  void issue() throws Exception {
    new CertificateAuthority(directory).issue(directory.resolve("A"), List.of("A"), Set.of(), 30);
  }

  private X509Certificate certificate(String process, String file) throws Exception {
    try (InputStream in = Files.newInputStream(directory.resolve(process).resolve(file))) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  @Test
  void certificatesAreValidOnMachinesWithSlowClocks() throws Exception {
    Date before = Date.from(Instant.now().minus(Duration.ofHours(20)));
    for (String name : List.of(Credentials.AUTHORITY, Credentials.CERTIFICATE)) {
      certificate("A", name).checkValidity(before);
    }
  }

  /**
   * When a TLS session is resumed, the peer's certificate may have expired since it was checked.
   */
  @Test
  void anExpiredCertificateProvesNothing() throws Exception {
    new CertificateAuthority(directory).issue(directory.resolve("old"), List.of("A"), Set.of(), 0);
    X509Certificate old = certificate("old", Credentials.CERTIFICATE);
    assertThatThrownBy(() -> Credentials.identity(old)).hasMessageContaining("is invalid");
    assertThat(Credentials.identity(certificate("A", Credentials.CERTIFICATE)).names())
        .containsExactly("A");
  }

  @Test
  @Tag("long")
  void unreadableFilesAreRetried() {
    AtomicBoolean readable = new AtomicBoolean(true);
    Credentials credentials = new Credentials(directory.resolve("A"));
    Supplier<Object> current =
        credentials.current(() -> {
          if (!readable.get()) {
            throw new IOException("permission denied");
          }
          return new Object();
        });
    Object first = current.get();
    assertThat(current.get()).isSameAs(first);
    readable.set(false);
    assertThat(credentials.file(Credentials.KEY).setLastModified(0)).isTrue();
    assertThat(current.get()).isSameAs(first);
    readable.set(true);
    assertThat(current.get()).isNotSameAs(first);
  }

  /** Strict verifiers, such as Python's, reject an authority without this extension. */
  @Test
  void theAuthoritySaysThatItSignsCertificates() throws Exception {
    int keyCertSign = 5;
    assertThat(certificate("A", Credentials.AUTHORITY).getKeyUsage()[keyCertSign]).isTrue();
  }

  @Test
  void aCertificateFromTheFuturePointsToTheClock() {
    Exception early = new SSLException(new CertificateNotYetValidException("NotBefore: May"));
    assertThat(Credentials.failure(early)).contains("not valid yet", "clock");
  }
}
