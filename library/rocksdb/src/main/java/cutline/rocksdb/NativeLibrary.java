package cutline.rocksdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import cutline.runtime.files.PrivateFiles;
import cutline.runtime.store.Store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Unpacks RocksDB's native library to a temporary directory, where all processes that run as the
 * same user share one copy. Otherwise, each killed process would leave a copy behind.
 */
final class NativeLibrary {

  private static final String TEMPORARY = System.getProperty("java.io.tmpdir", "");
  private static final String PACKED = Environment.getJniLibraryFileName("rocksdb");

  /** The file name that RocksDB expects, which differs from the name in the jar. */
  private static final String UNPACKED = Environment.getJniLibraryFileName("rocksdbjni");

  private static boolean loaded;

  private NativeLibrary() {}

  static synchronized void load() throws StoreException {
    if (loaded) {
      return;
    }
    URL resource = RocksDB.class.getResource("/" + PACKED);
    try {
      if (resource == null || !loadShared(resource)) {
        loadOnce(Files.createTempDirectory("cutline-rocksdb").toAbsolutePath());
      }
      loaded = true;
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      if (resource == null) {
        throw new StoreException(
            "this platform isn't supported, because %s is missing; use a system such as Debian or Ubuntu, on x86-64 or arm64"
                .formatted(PACKED),
            e);
      }
      throw new StoreException(
          "cannot load RocksDB's native library from %s: %s; if that directory is mounted noexec, set java.io.tmpdir to another (for Cutline's commands: `export CUTLINE_JAVA_OPTS=-Djava.io.tmpdir=$HOME` in each terminal)"
              .formatted(TEMPORARY, e.getMessage()),
          e);
    }
  }

  /** Loads the shared copy, and returns whether that was possible. */
  private static boolean loadShared(URL resource) throws IOException {
    Optional<Path> kept = privateDirectory();
    if (kept.isEmpty() || !(resource.openConnection() instanceof JarURLConnection packed)) {
      return false;
    }
    try {
      RocksDB.loadLibrary(List.of(unpacked(packed, kept.get()).toString()));
      return true;
    } catch (UnsatisfiedLinkError e) {
      // Only one class loader in a JVM can load a given file, so another one needs its own copy.
      // If the cause is something else, loading that copy fails, too, and reports it.
      return false;
    }
  }

  /**
   * Returns this user's directory for the shared copy; empty if other users could put code there.
   */
  private static Optional<Path> privateDirectory() {
    try {
      Path directory = PrivateFiles.temporary("cutline-rocksdb-");
      PrivateFiles.claim(directory);
      return PrivateFiles.isExposed(directory) ? Optional.empty() : Optional.of(directory);
    } catch (IOException e) {
      // Another user may have created the directory. The caller then unpacks its own copy.
      return Optional.empty();
    }
  }

  private static Path unpacked(JarURLConnection packed, Path directory) throws IOException {
    ZipEntry entry = Objects.requireNonNull(packed.getJarEntry());
    Path parent = directory.resolve("%08x-%d".formatted(entry.getCrc(), entry.getSize()));
    Path library = parent.resolve(UNPACKED);
    if (isWhole(library, entry)) {
      return parent;
    }
    // Always unpack to the same draft file, so that killed processes leave at most one draft
    // behind.
    try (FileChannel channel = FileChannel.open(directory.resolve("lock"), CREATE, WRITE)) {
      channel.lock(); // Closing the channel releases the lock.
      if (!isWhole(library, entry)) {
        Files.createDirectories(parent);
        unpack(packed, directory.resolve("draft"), library);
      }
    }
    return parent;
  }

  private static void unpack(JarURLConnection packed, Path draft, Path library) throws IOException {
    try (InputStream in = packed.getInputStream()) {
      Files.copy(in, draft, StandardCopyOption.REPLACE_EXISTING);
      Files.move(draft, library, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  private static boolean isWhole(Path library, ZipEntry entry) throws IOException {
    if (!Files.isRegularFile(library) || Files.size(library) != entry.getSize()) {
      return false;
    }
    CRC32 crc = new CRC32();
    ByteBuffer buffer = ByteBuffer.allocateDirect(128 << 10);
    try (FileChannel in = FileChannel.open(library)) {
      while (in.read(buffer.clear()) >= 0) {
        crc.update(buffer.flip());
      }
    }
    return crc.getValue() == entry.getCrc();
  }

  /**
   * Deletes the unpacked file right after loading it. RocksDB would delete it only when the JVM
   * exits, and never if the JVM is killed.
   */
  private static void loadOnce(Path directory) throws IOException {
    try {
      NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
      RocksDB.loadLibrary();
    } finally {
      try (var files = Files.list(directory)) {
        for (Path file : files.toList()) {
          var _ = file.toFile().delete(); // Windows can't delete a library that is in use.
        }
      }
      var _ = directory.toFile().delete();
    }
  }
}
