package cutline.backup.files;

import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The directory of a backup that is still being taken. This process holds a lock on a file in the
 * directory. If the process is killed, its lock is released, and the next backup deletes the
 * directory.
 *
 * <p>The backup's files are in a subdirectory, because SMB can't rename a directory that has an
 * open file.
 */
public final class UnfinishedBackup implements AutoCloseable {

  public static final String SUFFIX = ".unfinished";
  private static final String LOCK = "lock";

  /**
   * This process's directories start with this. Opening and closing their locks would release them.
   */
  private static final String OWN = UUID.randomUUID() + "-";

  private final Path outer;
  private final Path path;
  private final FileChannel lock;
  private final Thread hook = Thread.ofPlatform().unstarted(this::delete);

  public UnfinishedBackup(Path parent) throws IOException {
    deleteAbandoned(Files.createDirectories(parent)); // They may have filled the disk.
    Path draft = Files.createTempDirectory(parent, OWN); // Only this user has access to it.
    outer = Files.move(draft, Path.of(draft + SUFFIX));
    lock =
        FileChannel.open(
            outer.resolve(LOCK), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try {
      lock.lock();
      lock.write(ByteBuffer.allocate(1)); // Other backups ignore the directory until now.
      lock.force(true);
      path = Files.createTempDirectory(outer, "");
    } catch (IOException e) {
      delete();
      throw e;
    }
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private static void deleteAbandoned(Path parent) throws IOException {
    List<Path> unfinished;
    try (Stream<Path> entries = Files.list(parent)) {
      unfinished =
          entries
              .filter(entry -> entry.toString().endsWith(SUFFIX) && !entry.toString().contains(OWN))
              .toList();
    }
    unfinished.stream().filter(UnfinishedBackup::isAbandoned).forEach(UnfinishedBackup::delete);
  }

  private static boolean isAbandoned(Path directory) {
    try (FileChannel other = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
      return other.size() > 0 && other.tryLock() != null;
    } catch (IOException | OverlappingFileLockException e) {
      return false; // Another thread is looking at it, or its lock file can't be opened.
    }
  }

  /** Deletes a finished backup. If this is cut short, the next backup deletes the rest. */
  public static void discard(Path directory) throws IOException {
    Path path = directory.resolveSibling(directory.getFileName() + SUFFIX);
    Files.deleteIfExists(directory.resolve(LOCK));
    Files.write(directory.resolve(LOCK), new byte[1], StandardOpenOption.CREATE_NEW);
    delete(Files.move(directory, path, StandardCopyOption.ATOMIC_MOVE));
    if (Files.exists(path)) {
      throw new IOException(path + " still has files");
    }
  }

  public BackupFiles backup() {
    return new BackupFiles(path);
  }

  /** Makes the backup durable, and then gives it its name. */
  public synchronized Path finish(Manifest manifest, SigningKey key)
      throws BackupException, IOException {
    sync(Files.writeString(path.resolve(Manifest.FILE), key.sign(manifest.json()) + "\n"));
    for (String file : manifest.files().keySet()) {
      try (Stream<Path> parts = Files.walk(path.resolve(file))) {
        for (Path part : parts.toList()) {
          sync(part);
        }
      }
    }
    sync(path);
    Path finished =
        Files.move(path, outer.resolveSibling(manifest.id()), StandardCopyOption.ATOMIC_MOVE);
    sync(finished.toAbsolutePath().resolveSibling(""));
    return finished;
  }

  private static void sync(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      channel.force(true);
    }
  }

  /** Synchronized, because the shutdown hook runs while other threads continue. */
  private synchronized void delete() {
    try {
      lock.close(); // A network share can't delete an open file.
    } catch (IOException e) {
      // The file has nothing to lose.
    }
    delete(outer);
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      // Delete the lock last, because the next backup looks for it.
      List<Path> last = List.of(directory.resolve(LOCK), directory);
      Comparator<Path> order = Comparator.<Path>comparingInt(last::indexOf);
      for (Path file : files.sorted(order.thenComparing(Comparator.reverseOrder())).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      // The next backup will try again.
    }
  }

  /** Deletes the backup unless {@link #finish} has been called. */
  @Override
  public void close() {
    delete();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is already shutting down, so its shutdown hooks can't be removed.
    }
  }
}
