package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.files.Directories;
import cutline.runtime.store.Store.StoreException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a store has moved. A copy of a directory may lack the latest commits, and nothing
 * in the data shows that. So the store records properties of its files that copying doesn't
 * preserve, and compares them with the actual ones whenever it is opened. It records one of two:
 *
 * <ul>
 *   <li>The <i>stamp</i>, which is recorded when the store is closed: the content and the birth
 *       time of {@code CURRENT}. RocksDB replaces that file at each start, so an earlier copy has
 *       another content, and can't bring back the old birth time. The stamp survives {@code chmod}
 *       and {@code chown}.
 *   <li>The <i>fingerprint</i>, which is recorded while the store is open, and so counts after a
 *       crash. A copy may then be from the same run, and {@code cp} overwrites files without
 *       changing their birth times. Only their change times show that, so the fingerprint can't
 *       survive {@code chmod}. It changes at each start and when the store is closed, so a copy
 *       with an earlier fingerprint counts as moved, however it is put back.
 * </ul>
 *
 * <p>An operator can overrule a refusal by creating the file {@code TRUST-<code>} or {@code
 * ACCEPT-LOSS-<code>}. The code is a hash of the stamp, so the file survives a new mount, works
 * only at the next start, and has no effect in a copy.
 */
final class LocationFingerprint {

  private static final String CURRENT = "CURRENT";

  /** The files whose change times count. None of them is a secret. */
  static final Set<String> WATCHED = Set.of(StoreDirectory.FORMAT, EndMark.NAME, CURRENT);

  /** How far apart the two times may be that one write has set, in milliseconds. */
  private static final long MAX_WRITE_SKEW = 10;

  private final Path directory;
  private final boolean isUnix;
  private final boolean hasBirthTimes;
  private String fingerprint;

  /** The records that show that the store hasn't moved. */
  private final List<String> proofs;

  private final Path trustFile;
  private final Path acceptLossFile;
  private boolean isLossAccepted;

  /** Examines the files. Call this before RocksDB opens them. */
  LocationFingerprint(Path directory) throws IOException {
    this.directory = directory.toAbsolutePath();
    isUnix = directory.getFileSystem().supportedFileAttributeViews().contains("unix");
    hasBirthTimes = !isUnix || hasBirthTimes(directory);
    fingerprint = fingerprint(hasBirthTimes);
    // Version 0.1.0 recorded no birth time.
    proofs =
        isUnix && wasPutBack(directory.resolve(EndMark.NAME))
            ? List.of(stamp())
            : List.of(stamp(), fingerprint, fingerprint(false));

    trustFile = operatorFile("TRUST");
    acceptLossFile = operatorFile("ACCEPT-LOSS");
    isLossAccepted = Files.exists(acceptLossFile);
  }

  /**
   * Copying the format file gives it a new change time. But rsync skips that file if the copy is
   * from the same run. It does replace the end mark, which then has a new birth time, and perhaps a
   * new inode number.
   */
  private String fingerprint(boolean withBirthTime) throws IOException {
    Path format = directory.resolve(StoreDirectory.FORMAT);
    Path end = directory.resolve(EndMark.NAME);
    String withoutBirth =
        isUnix
            ? changeTime(format) + " " + Files.getAttribute(end, "unix:ino")
            : birthTime(format).toString();
    return withBirthTime ? withoutBirth + " " + birthTime(end) : withoutBirth;
  }

  /**
   * Changes the fingerprint, and so voids the one in every copy that was made so far. Otherwise,
   * rsync could write such a copy over our files without changing anything that we look at.
   */
  void renewFingerprint() throws IOException {
    renew(StoreDirectory.FORMAT);
    fingerprint = fingerprint(hasBirthTimes);
  }

  private void renew(String file) throws IOException {
    StoreDirectory.replace(directory, file, Files.readString(directory.resolve(file)));
  }

  /**
   * Returns whether files have birth times that a copy can't preserve. Java doesn't say: where it
   * knows none, it returns the modification time, or 1970. And on macOS, backdating a file also
   * backdates its birth. So we backdate a new file, and see whether it still looks new.
   */
  private static boolean hasBirthTimes(Path directory) throws IOException {
    Path probe = directory.resolve(StoreDirectory.DRAFT);
    FileTime longAgo = FileTime.fromMillis(1_000_000_000_000L);
    try {
      Files.setLastModifiedTime(Files.write(probe, new byte[0]), longAgo);
      return birthTime(probe).compareTo(longAgo) > 0;
    } catch (IOException e) {
      return false; // Some file systems refuse to set times.
    } finally {
      Files.deleteIfExists(probe);
    }
  }

  /**
   * Our own writes set a file's modification time and its change time together. A tool that puts
   * back a copy with its old modification time can't also set the change time. That reveals the
   * copy even without birth times, and if the file system has reused the inode number.
   */
  private static boolean wasPutBack(Path file) throws IOException {
    long skew = changeTime(file).toMillis() - Files.getLastModifiedTime(file).toMillis();
    return Math.abs(skew) > MAX_WRITE_SKEW;
  }

  private static FileTime changeTime(Path file) throws IOException {
    return (FileTime) Files.getAttribute(file, "unix:ctime");
  }

  private static FileTime birthTime(Path file) throws IOException {
    return (FileTime) Files.getAttribute(file, "creationTime");
  }

  /** Without birth times, the stamp has the change time, so it doesn't survive {@code chmod}. */
  private String stamp() {
    Path current = directory.resolve(CURRENT);
    try {
      return Files.readString(current).strip()
          + " "
          + (hasBirthTimes ? birthTime(current) : changeTime(current));
    } catch (IOException e) {
      return ""; // The store is new, or is damaged and won't open.
    }
  }

  private Path operatorFile(String decision) {
    return directory.resolve("%s-%08x".formatted(decision, stamp().hashCode()));
  }

  /**
   * Returns the value to store as the recorded location. Until the store is verified at this
   * location, that value is empty, so it matches nothing after a restart either.
   */
  byte[] record(boolean isVerified) {
    return isVerified ? fingerprint.getBytes(UTF_8) : new byte[0];
  }

  /** Returns the record of a verified store that will commit nothing more until its next start. */
  byte[] lastRecord() {
    return stamp().getBytes(UTF_8);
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
    return recorded == null
        ? hasData
        : recorded.length > 0 && proofs.contains(new String(recorded, UTF_8));
  }

  boolean isLossAccepted() {
    return isLossAccepted;
  }

  String howToAcceptLoss() {
    return "create the file " + operatorFile("ACCEPT-LOSS");
  }

  String howToTrust() {
    return "create the file " + operatorFile("TRUST");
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
   * Changes the stamp, and so voids the codes that this run has named. An operator may have created
   * a file that is no longer needed. If a copy with that file were put back, it would be trusted.
   */
  void renewStamp() throws IOException {
    renew(CURRENT);
    deleteOperatorFiles();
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
