package cutline.netty;

import cutline.runtime.files.PrivateFiles;
import cutline.runtime.network.Identity;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * A directory with a process's certificate, its key, and the certificate of the only authority that
 * the process trusts, all in PEM format. New connections use the current contents of the files. The
 * common names (CN) in a certificate are the processes that its owner may speak for, and the
 * organizational units (OU) are the owner's roles.
 */
public final class Credentials {

  /** The name of the file with the authority's certificate. */
  public static final String AUTHORITY = "ca.crt";

  /** The name of the file with this process's certificate. */
  public static final String CERTIFICATE = "tls.crt";

  /** The name of the file with this process's private key, in PKCS #8 format. */
  public static final String KEY = "tls.key";

  /** TLS sessions expire quickly, so that a reconnecting peer must show its certificate again. */
  private static final int SESSION_SECONDS = 1;

  private static final Duration EXPIRY_WARNING = Duration.ofDays(7);

  private final Path directory;

  /** The certificate in use, which may differ from the certificate in the file. */
  private volatile @Nullable X509Certificate used;

  /** Doesn't read the directory yet; see {@link #current}. */
  public Credentials(Path directory) {
    this.directory = directory;
  }

  private String unusable(Exception e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    String what =
        cause instanceof NoSuchFileException
            ? cause.getMessage() + " is missing"
            : String.valueOf(cause.getMessage());
    return "%s must contain %s, %s and %s, as created by `cutline certificates`: %s"
        .formatted(directory, CERTIFICATE, KEY, AUTHORITY, what);
  }

  /** Returns the location of {@link #AUTHORITY}, {@link #CERTIFICATE} or {@link #KEY}. */
  public File file(String name) {
    return directory.resolve(name).toFile();
  }

  /**
   * Returns a supplier that calls {@code maker} again whenever the files have changed. Throws an
   * {@link UncheckedIOException} if the files can't be used now.
   */
  public <T> Supplier<T> current(Callable<T> maker) {
    Current<T> current = new Current<>(maker);
    // Build the object now, not when a connection is waiting for it.
    var _ = current.get();
    return current;
  }

  private final class Current<T> implements Supplier<T> {

    private final Callable<T> maker;
    private List<Long> version = List.of();
    private List<Long> unusable = List.of();
    private @Nullable T made;

    Current(Callable<T> maker) {
      this.maker = maker;
    }

    @Override
    public synchronized T get() {
      T last = made;
      List<Long> now =
          Stream.of(AUTHORITY, CERTIFICATE, KEY).map(name -> file(name).lastModified()).toList();
      if (last != null && now.equals(version)) {
        return last;
      }
      try {
        X509Certificate shown = certificate();
        last = maker.call();
        made = last;
        used = shown;
        version = now;
      } catch (Exception e) {
        if (last == null) {
          throw new UncheckedIOException(unusable(e), new IOException(e));
        }
        // Leave `version` unchanged, so that the next call tries again. It can't rely on the
        // modification times, because correcting a file's permissions doesn't change them.
        if (!now.equals(unusable)) {
          OwnFault.LOG.log(Level.WARNING, unusable(e) + "; still using the previous files");
        }
        unusable = now;
      }
      return last;
    }
  }

  /** Returns settings that require each client to show a certificate from the authority. */
  public SslContext server() throws IOException {
    return common(
        SslContextBuilder.forServer(file(CERTIFICATE), file(KEY)).clientAuth(ClientAuth.REQUIRE));
  }

  /**
   * These settings accept every certificate that the authority has issued, so the caller must check
   * the peer's name.
   */
  public SslContext client() throws IOException {
    return common(
        SslContextBuilder.forClient()
            .keyManager(file(CERTIFICATE), file(KEY))
            .endpointIdentificationAlgorithm(null));
  }

  private SslContext common(SslContextBuilder builder) throws IOException {
    return builder
        .sslProvider(SslProvider.JDK)
        .protocols("TLSv1.3")
        .sessionTimeout(SESSION_SECONDS)
        .trustManager(file(AUTHORITY))
        .build();
  }

  /** Returns a task that logs a warning if the certificate expires soon or the key is exposed. */
  Runnable warning() {
    Supplier<SslContext> latest = current(this::client);
    return () -> {
      // Read renewed files even if no connection has needed them yet.
      var _ = latest.get();
      warn();
    };
  }

  private void warn() {
    try {
      PrivateFiles.requirePrivate(directory.resolve(KEY));
    } catch (FileSystemException e) {
      // Ignore the error: the next connection that needs the key will report it.
    } catch (IOException e) {
      OwnFault.LOG.log(Level.WARNING, file(KEY) + ": " + e.getMessage());
    }
    try {
      X509Certificate inUse = used;
      X509Certificate shown = inUse == null ? certificate() : inUse;
      Instant now = Instant.now();
      Instant start = shown.getNotBefore().toInstant();
      Instant end = shown.getNotAfter().toInstant();
      if (now.isBefore(start)) {
        OwnFault.LOG.log(
            Level.WARNING,
            "%s is not valid before %s: check this machine's clock, which says %s"
                .formatted(file(CERTIFICATE), start, now));
      } else if (end.isBefore(now.plus(EXPIRY_WARNING))) {
        OwnFault.LOG.log(
            Level.WARNING,
            "%s %s %s: replace it (no restart needed)"
                .formatted(
                    file(CERTIFICATE), end.isBefore(now) ? "expired at" : "expires at", end));
      }
    } catch (IOException | CertificateException e) {
      // Ignore the error: the next connection that needs the files will report it.
    }
  }

  /** Returns the names and roles in this process's own certificate, even if it has expired. */
  public Identity owner() throws IOException {
    try {
      return subject(certificate());
    } catch (IOException | CertificateException | InvalidNameException e) {
      throw new IOException(unusable(e), e);
    }
  }

  private X509Certificate certificate() throws IOException, CertificateException {
    try (InputStream in = Files.newInputStream(directory.resolve(CERTIFICATE))) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  /**
   * Returns the reason why the peer's identity could not be verified, or {@code null} for other
   * failures.
   */
  public static @Nullable String failure(Throwable cause) {
    String why = null;
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof NotSslRecordException) {
        return "it does not speak TLS";
      } else if (each instanceof CertificateNotYetValidException) {
        return "its certificate is not valid yet (%s): check this machine's clock"
            .formatted(each.getMessage());
      } else if (each instanceof CertificateExpiredException) {
        return "its certificate has expired (%s): replace it, or check this machine's clock"
            .formatted(each.getMessage());
      } else if (why != null || each instanceof SSLException) {
        why = each.getMessage();
      }
    }
    return why;
  }

  /** Throws a {@link DecoderException} if the peer's certificate is no longer valid. */
  public static Identity identity(SSLEngine engine) {
    try {
      return identity((X509Certificate) engine.getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return new Identity(Set.of(), Set.of());
    }
  }

  static Identity identity(X509Certificate shown) {
    try {
      // In a resumed session, the certificate may have expired since it was checked.
      shown.checkValidity();
      return subject(shown);
    } catch (CertificateException | InvalidNameException e) {
      throw new DecoderException(
          new SSLPeerUnverifiedException("its certificate is invalid: " + e.getMessage()));
    }
  }

  private static Identity subject(X509Certificate shown) throws InvalidNameException {
    Set<String> names = new HashSet<>();
    Set<String> roles = new HashSet<>();
    for (Rdn part : new LdapName(shown.getSubjectX500Principal().getName()).getRdns()) {
      if (part.getType().equals("CN")) {
        names.add(part.getValue().toString());
      } else if (part.getType().equals("OU")) {
        roles.add(part.getValue().toString());
      }
    }
    return new Identity(names, roles);
  }
}
