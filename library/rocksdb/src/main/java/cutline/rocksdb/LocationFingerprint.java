package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.files.Directories;
import cutline.runtime.store.Store.StoreException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a store has moved. A copy of a directory may lack the latest commits, and nothing
 * in the data shows that. So the store records a fingerprint of its files that copying doesn't
 * preserve, and compares it with the actual one whenever it is opened.
 *
 * <p>An operator can overrule a refusal by creating the file {@code TRUST-<code>} or {@code
 * ACCEPT-LOSS-<code>}. The code is a hash of the fingerprint, so the file has no effect in a copy.
 * It works only once, because opening the store deletes it.
 */
final class LocationFingerprint {

  private final Path directory;
  private final byte[] fingerprint;
  private final Path trustFile;
  private final Path acceptLossFile;
  private boolean isLossAccepted;

  LocationFingerprint(Path directory) throws IOException {
    this.directory = directory.toAbsolutePath();
    fingerprint = fingerprintOf(directory).getBytes(UTF_8);
    String code = "%08x".formatted(Arrays.hashCode(fingerprint));
    trustFile = this.directory.resolve("TRUST-" + code);
    acceptLossFile = this.directory.resolve("ACCEPT-LOSS-" + code);
    isLossAccepted = Files.exists(acceptLossFile);
  }

  /**
   * Returns the format file's change time and the end mark's inode. Copying the format file gives
   * it a new change time, even if the copy overwrites an existing file. But rsync skips that file,
   * because its content never changes. It does replace the end mark, which then has a new inode.
   */
  private static String fingerprintOf(Path directory) throws IOException {
    Path format = directory.resolve(StoreDirectory.FORMAT);
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Files.getAttribute(format, "creationTime").toString();
    }
    return Files.getAttribute(format, "unix:ctime")
        + " "
        + Files.getAttribute(directory.resolve(EndMark.NAME), "unix:ino");
  }

  /**
   * Returns the value to store as the recorded location. Until the store is verified at this
   * location, that value is empty, so it matches no fingerprint after a restart either.
   */
  byte[] record(boolean isVerified) {
    return isVerified ? fingerprint : new byte[0];
  }

  /**
   * Returns whether the store hasn't moved, or an operator has said to treat it that way. A store
   * with data but no record was written by a version that recorded no locations, and counts as not
   * moved.
   */
  boolean isAtRecordedLocation(
      byte @Nullable [] recorded, boolean hasData, Consumer<String> report) {
    if (isLossAccepted) {
      report.accept("the store has accepted a loss of commits, because of " + acceptLossFile);
      return false;
    }
    if (Files.exists(trustFile)) {
      report.accept("the store is trusted without its peers, because of " + trustFile);
      return true;
    }
    return recorded == null ? hasData : Arrays.equals(recorded, fingerprint);
  }

  boolean isLossAccepted() {
    return isLossAccepted;
  }

  String howToAcceptLoss() {
    return "create the file " + acceptLossFile;
  }

  String howToTrust() {
    return "create the file " + trustFile;
  }

  void requireLossAccepted(String cause) throws StoreException {
    if (!isLossAccepted) {
      throw new StoreException(
          ("%s, so the store was not opened; check the disk. To accept the loss of confirmed"
                  + " commits, %s")
              .formatted(cause, howToAcceptLoss()));
    }
  }

  /**
   * Deletes all {@code TRUST} and {@code ACCEPT-LOSS} files. Call this only after the store has
   * recorded their effect, or a crash would lose the operator's decision.
   */
  void deleteOperatorFiles() throws IOException {
    isLossAccepted = false;
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, "{TRUST,ACCEPT-LOSS}-????????")) {
      for (Path file : files) {
        Files.delete(file);
        Directories.sync(directory);
      }
    }
  }
}
