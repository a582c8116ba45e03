package cutline.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.files.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Issues the {@link Credentials} of a system's processes. */
public final class CertificateAuthority {

  private static final String ALIAS = "ca";

  /** The password needn't be secret, because the file's permissions protect the key. */
  private static final char[] PASSWORD = "cutline".toCharArray();

  private final CertifiedKey authority;

  /** Reads the authority's key from {@code ca.p12} in a directory, or creates that file. */
  public CertificateAuthority(Path directory) throws IOException {
    Path file = directory.resolve("ca.p12");
    try {
      authority = Files.exists(file) ? read(file) : create(file);
    } catch (GeneralSecurityException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private static CertifiedKey read(Path file) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD);
    if (store.getKey(ALIAS, PASSWORD) instanceof ECPrivateKey key
        && store.getCertificate(ALIAS) instanceof X509Certificate certificate) {
      return new CertifiedKey(key, certificate);
    }
    throw new IOException(file + " wasn't created by Cutline; choose another directory");
  }

  private static CertifiedKey create(Path file) throws IOException, GeneralSecurityException {
    CertifiedKey created = CertifiedKey.selfSigned("authority of a bank");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        ALIAS, created.key(), PASSWORD, new X509Certificate[] {created.certificate()});
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    store.store(bytes, PASSWORD);
    write(file, bytes.toByteArray());
    PrivateFiles.restrict(file);
    return created;
  }

  /**
   * Writes a new key and certificate to the directory {@code to}, and replaces existing files.
   *
   * @param names the processes that the owner may act as
   * @param days how long the certificate is valid; with 0, it has already expired
   */
  public void issue(Path to, Collection<String> names, Collection<String> roles, int days)
      throws IOException {
    List<String> subject = new ArrayList<>();
    names.forEach(name -> subject.add("CN=" + Rdn.escapeValue(name)));
    roles.forEach(role -> subject.add("OU=" + Rdn.escapeValue(role)));
    CertifiedKey issued =
        authority.issue(
            new X500Principal(String.join(",", subject)),
            Instant.now().plus(Duration.ofDays(days)));
    try {
      writePem(
          to.resolve(Credentials.AUTHORITY), "CERTIFICATE", authority.certificate().getEncoded());
      writePem(to.resolve(Credentials.KEY), "PRIVATE KEY", issued.key().getEncoded());
      writePem(
          to.resolve(Credentials.CERTIFICATE), "CERTIFICATE", issued.certificate().getEncoded());
    } catch (CertificateEncodingException e) {
      throw new AssertionError("both certificates were parsed from their encodings", e);
    }
  }

  private static void writePem(Path file, String type, byte[] der) throws IOException {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    String pem = "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n".formatted(type, lines);
    write(file, pem.getBytes(UTF_8), StandardCopyOption.REPLACE_EXISTING);
  }

  /** Writes a draft first, so that a running process never reads half a file. */
  private static void write(Path file, byte[] content, CopyOption... options) throws IOException {
    Path directory = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
    Path draft = Files.createTempFile(directory, "draft", "");
    try {
      PrivateFiles.tryRestrict(draft); // On Windows, a temporary file isn't private yet.
      Files.move(Files.write(draft, content), file, options);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
