package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import cutline.runtime.files.Directories;
import cutline.runtime.files.PrivateFiles;
import cutline.runtime.store.Store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates and locks a store's directory, so that only one process uses it, and checks the version
 * of its format.
 */
final class StoreDirectory implements AutoCloseable {

  static final String FORMAT = "CUTLINE";
  static final String DRAFT = "CUTLINE.new";
  private static final String LOCK = "CUTLINE.lock";

  /** The store's directory in the root of a volume. */
  private static final String INNER = "CUTLINE.store";

  /** What a directory may contain before it has a store. */
  private static final Set<String> HARMLESS = Set.of(LOCK, DRAFT, INNER, "lost+found");

  private static final int VERSION = 2;
  private static final Pattern FORMAT_LINE = Pattern.compile("cutline\\.store/([1-9]\\d{0,8})\n");

  /**
   * The directories in use by this JVM. We check this set before we open the lock file, because a
   * file lock excludes only other JVMs. Worse, closing a second channel to that file would release
   * the first one's lock.
   */
  private static final Set<Path> CLAIMED = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final Path claim;
  private final FileChannel lock;
  private final EndMark end;

  private StoreDirectory(Path path, Path claim, FileChannel lock) throws IOException {
    this.path = path;
    this.claim = claim;
    this.lock = lock;
    this.end = new EndMark(path);
  }

  static StoreDirectory claim(Path path, Consumer<String> report)
      throws IOException, StoreException {
    make(path);
    requireStoreOrEmpty(path);
    // A store must be private, but a volume's root has to keep its mode. Kubernetes, for one, would
    // answer a new mode by changing that of every file at the next mount.
    Path inner = path.resolve(INNER);
    if (!Files.exists(path.resolve(FORMAT)) && (Files.exists(inner) || isVolumeRoot(path))) {
      return claim(inner, report);
    }
    Path claim = path.toRealPath();
    if (!CLAIMED.add(claim)) {
      throw inUse(path, "this process; close that store first");
    }
    try {
      FileChannel lock = lock(path);
      try {
        boolean isNew = !Files.exists(path.resolve(FORMAT));
        restrictToOwner(path, isNew, report);
        if (isNew) {
          // This comes first. After an early kill, other files would seem to be another program's.
          replace(path, FORMAT, "cutline.store/%d\n".formatted(VERSION));
        }
        return new StoreDirectory(path, claim, lock);
      } catch (Throwable e) {
        lock.close();
        throw e;
      }
    } catch (Throwable e) {
      CLAIMED.remove(claim);
      throw e;
    }
  }

  private static boolean isVolumeRoot(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        && !Files.getAttribute(path, "unix:dev")
            .equals(Files.getAttribute(path.resolve(".."), "unix:dev"));
  }

  /**
   * Creates the directory if it is missing, and syncs its parents, so that it survives a power cut.
   */
  private static void make(Path path) throws IOException, StoreException {
    if (Files.isDirectory(path)) {
      return;
    }
    if (Files.exists(path)) {
      throw new StoreException(path + " is not a directory; choose another name");
    }
    List<Path> parents = new ArrayList<>();
    for (Path up = path.toAbsolutePath().getParent(); up != null; up = up.getParent()) {
      parents.add(up);
      if (Files.exists(up)) {
        break;
      }
    }
    PrivateFiles.createDirectories(path);
    for (Path parent : parents) {
      Directories.sync(parent);
    }
  }

  /**
   * Takes away other users' access, because anyone with a copy of a store can impersonate its
   * process.
   */
  private static void restrictToOwner(Path path, boolean isNew, Consumer<String> report)
      throws IOException, StoreException {
    if (!PrivateFiles.isExposed(path)) {
      return;
    }
    if (isVolumeRoot(path)) {
      String advice =
          "other users may have access to %s, which is a volume's root; while no process uses it, move the store's files into %s"
              .formatted(path, path.resolve(INNER));
      if (Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_EXECUTE)) {
        throw new StoreException(advice);
      }
      report.accept(advice); // Only the group has access, which Kubernetes' fsGroup asks for.
      return;
    }
    if (!PrivateFiles.tryRestrict(path)) {
      report.accept(PrivateFiles.cannotRestrict(path));
      return;
    }
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        // New permissions on a watched file would make the store count as moved.
        if (!LocationFingerprint.WATCHED.contains(file.getFileName().toString())) {
          PrivateFiles.tryRestrict(file);
        }
      }
    }
    if (!isNew) {
      report.accept(
          ("other users had access to %s (fixed now);"
                  + " anyone who copied it can impersonate this process")
              .formatted(path));
    }
  }

  private static void requireStoreOrEmpty(Path path) throws IOException, StoreException {
    Path format = path.resolve(FORMAT);
    if (Files.exists(format)) {
      requireThisVersion(path, format);
      return;
    }
    try (Stream<Path> files = Files.list(path)) {
      Optional<String> other =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> !HARMLESS.contains(name))
              .min(String::compareTo);
      if (other.isPresent()) {
        throw new StoreException(
            "%s contains %s and is not a Cutline store; choose an empty directory"
                .formatted(path, other.get()));
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static void requireThisVersion(Path path, Path format)
      throws IOException, StoreException {
    String line;
    try (InputStream in = Files.newInputStream(format)) {
      line = new String(in.readNBytes(100), UTF_8);
    }
    Matcher version = FORMAT_LINE.matcher(line);
    if (!version.matches()) {
      throw DiskErrors.damaged(format + " is not a valid format file");
    }
    if (Integer.parseInt(version.group(1)) != VERSION) {
      throw new StoreException(
          "%s was written by another version of Cutline (%s); open it with that version"
              .formatted(path, line.strip()));
    }
  }

  private static FileChannel lock(Path path) throws IOException, StoreException {
    FileChannel channel = FileChannel.open(path.resolve(LOCK), CREATE, WRITE);
    try {
      if (channel.tryLock() == null) {
        throw inUse(path, "another process; stop that process first");
      }
      return channel;
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  private static StoreException inUse(Path path, String detail) {
    return new StoreException(
        "%s is already in use by %s, or choose another directory".formatted(path, detail));
  }

  /**
   * Writes a new file, and replaces any that has its name. It renames a draft, so that a crash
   * can't leave half of the content.
   */
  static void replace(Path directory, String name, String content) throws IOException {
    Path draft = directory.resolve(DRAFT);
    try (FileChannel out = FileChannel.open(draft, CREATE, WRITE, TRUNCATE_EXISTING)) {
      ByteBuffer line = ByteBuffer.wrap(content.getBytes(UTF_8));
      while (line.hasRemaining()) {
        out.write(line);
      }
      out.force(true);
    }
    Files.move(draft, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    Directories.sync(directory);
  }

  Path path() {
    return path;
  }

  EndMark end() {
    return end;
  }

  @Override
  public void close() {
    try (lock) {
      end.close();
    } catch (IOException e) {
      // Nothing is lost: every commit is already on disk, and an end mark that is too low is safe.
      // At the latest, the operating system releases the lock when this process ends.
    } finally {
      CLAIMED.remove(claim);
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
