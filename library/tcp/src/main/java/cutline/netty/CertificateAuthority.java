package cutline.netty;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import javax.naming.ldap.Rdn;

/** Issues certificates for the processes of a bank, using the JDK's {@code keytool}. */
public final class CertificateAuthority {

  private static final String CA = "ca";
  private static final String STORE = "ca.p12";
  private static final int CA_DAYS = 3650;

  /** The password needn't be secret, because the file's permissions protect the key. */
  private static final String PASSWORD = "cutline";

  private final Path directory;

  /** Creates an authority if the directory doesn't contain one. */
  public CertificateAuthority(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    Path store = directory.resolve(STORE);
    if (!Files.exists(store)) {
      Files.createDirectories(directory);
      Path made = scratch(CA).resolve(STORE);
      generate(made, CA, "CN=authority of a bank", CA_DAYS, "-ext", "bc:c=ca:true,pathlen:0");
      PrivateFiles.tryRestrict(made);
      PrivateFiles.restrict(Files.move(made, store));
      Files.delete(made.getParent());
    }
  }

  /**
   * Writes a new key and certificate to {@code to}, and replaces existing files. {@code more}
   * contains further options for {@code keytool}.
   */
  public void issue(
      Path to, Collection<String> names, Collection<String> roles, int days, String... more)
      throws IOException, InterruptedException {
    List<String> subject = new ArrayList<>();
    names.forEach(name -> subject.add("CN=" + Rdn.escapeValue(name)));
    roles.forEach(role -> subject.add("OU=" + Rdn.escapeValue(role)));
    Files.createDirectories(to);
    // If this process is killed, a copy of the authority's key remains in the scratch directory.
    // Don't create that directory inside `to`, which might be copied to another machine.
    Path scratch = scratch("new");
    Path store = Files.copy(directory.resolve(STORE), scratch.resolve(STORE));
    List<String> options =
        new ArrayList<>(List.of("-signer", CA, "-ext", "eku=serverAuth,clientAuth"));
    options.addAll(List.of(more));
    generate(store, "process", String.join(",", subject), days, options.toArray(String[]::new));
    try (InputStream in = Files.newInputStream(store)) {
      KeyStore made = KeyStore.getInstance("PKCS12");
      made.load(in, PASSWORD.toCharArray());
      byte[] key = made.getKey("process", PASSWORD.toCharArray()).getEncoded();
      write(
          scratch, to, Credentials.AUTHORITY, "CERTIFICATE", made.getCertificate(CA).getEncoded());
      write(scratch, to, Credentials.KEY, "PRIVATE KEY", key);
      write(
          scratch,
          to,
          Credentials.CERTIFICATE,
          "CERTIFICATE",
          made.getCertificate("process").getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IOException(directory.resolve(STORE) + ": " + e.getMessage(), e);
    } finally {
      Files.delete(store);
      Files.delete(scratch);
    }
  }

  private Path scratch(String prefix) throws IOException {
    Path scratch = Files.createTempDirectory(directory, prefix);
    PrivateFiles.tryRestrict(scratch); // On Windows, a temporary directory isn't private yet.
    return scratch;
  }

  private static void write(Path scratch, Path to, String name, String what, byte[] der)
      throws IOException {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    Path file = Files.createTempFile(scratch, name, "");
    Files.writeString(
        file, "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n".formatted(what, lines));
    Files.move(file, to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
  }

  private static void generate(
      Path store, String alias, String subject, int days, String... options)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", alias));
    command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-dname", subject));
    // The certificate is valid from yesterday, in case clocks differ.
    command.addAll(List.of("-startdate", "-1d", "-validity", "" + (days + 1)));
    command.addAll(List.of("-storetype", "PKCS12"));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    command.addAll(List.of(options));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool cannot create a certificate: " + output.strip());
    }
  }
}
