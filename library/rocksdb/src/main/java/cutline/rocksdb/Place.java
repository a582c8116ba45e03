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
 * Tells a store's directory from a copy of it.
 *
 * <p>An operator can overrule a refusal by creating a file. Its name has a code for the place, so
 * the file means nothing in a copy, and the next start deletes it.
 */
final class Place {

  private final Path directory;
  private final byte[] here;
  private final Path trust;
  private final Path acceptLoss;
  private boolean isLossAccepted;

  Place(Path directory) throws IOException {
    this.directory = directory.toAbsolutePath();
    here = identify(directory).getBytes(UTF_8);
    String code = "%08x".formatted(Arrays.hashCode(here));
    trust = this.directory.resolve("TRUST-" + code);
    acceptLoss = this.directory.resolve("ACCEPT-LOSS-" + code);
    isLossAccepted = Files.exists(acceptLoss);
  }

  /**
   * A copy of the files doesn't keep the format file's change time, even over existing files. rsync
   * skips that file because it never changes, but replaces the end mark, which gets another inode.
   */
  private static String identify(Path directory) throws IOException {
    Path format = directory.resolve(StoreDirectory.FORMAT);
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Files.getAttribute(format, "creationTime").toString();
    }
    return Files.getAttribute(format, "unix:ctime")
        + " "
        + Files.getAttribute(directory.resolve(EndMark.NAME), "unix:ino");
  }

  /** Returns what a store records if it is, or isn't, in its place. */
  byte[] record(boolean isAtRecordedLocation) {
    return isAtRecordedLocation ? here : new byte[0];
  }

  /** Only a store from before there were places has data, but no record. */
  boolean isAtRecordedLocation(
      byte @Nullable [] recorded, boolean hasData, Consumer<String> report) {
    if (isLossAccepted) {
      report.accept("the store has accepted a loss of commits, because of " + acceptLoss);
      return false;
    }
    if (Files.exists(trust)) {
      report.accept("the store is trusted without its peers, because of " + trust);
      return true;
    }
    return recorded == null ? hasData : Arrays.equals(recorded, here);
  }

  boolean isLossAccepted() {
    return isLossAccepted;
  }

  String howToAcceptLoss() {
    return "create the file " + acceptLoss;
  }

  String howToTrust() {
    return "create the file " + trust;
  }

  void requireLossAccepted(String cause) throws StoreException {
    if (!isLossAccepted) {
      throw new StoreException(
          ("%s, so the store was not opened; check the disk. To accept the loss of confirmed"
                  + " commits, %s")
              .formatted(cause, howToAcceptLoss()));
    }
  }

  /** Call this once the store has recorded their effect. */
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
