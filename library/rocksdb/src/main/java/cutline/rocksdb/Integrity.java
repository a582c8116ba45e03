package cutline.rocksdb;

import com.google.protobuf.InvalidProtocolBufferException;
import cutline.rocksdb.WriteAheadLog.End;
import cutline.runtime.Store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds damage that RocksDB would silently ignore, such as missing files, a damaged log that seems
 * to end early, or files from a different directory.
 *
 * <p>RocksDB's own checks can't replace this class and its parsers. Even with {@code
 * AbsoluteConsistency}, {@code track_and_verify_wals} and {@code
 * track_and_verify_wals_in_manifest}, RocksDB 11.8 fails our tests in two ways:
 *
 * <ul>
 *   <li>It opens a store with wrong contents if the manifest is truncated, or if the manifest or a
 *       log is an older one or comes from another store. {@link Manifest} and {@link
 *       WriteAheadLogs} detect this ({@code RandomDamageTest}).
 *   <li>It refuses a store whose last commit was interrupted by a power cut. The tolerant mode
 *       still refuses some of these stores, and drops the end of a truncated log without a warning.
 *       {@link WriteAheadLog} tells an interrupted commit from damage ({@code PowerLossTest}).
 * </ul>
 */
final class Integrity {

  private static final Pattern CURRENT = Pattern.compile("(MANIFEST-\\d{6,18})\n");

  /** The manifest of a database that is still being created and has no log yet. */
  private static final String FIRST_MANIFEST = "MANIFEST-000001";

  private final Path directory;
  private final List<Path> logs = new ArrayList<>();
  private boolean wasCreated;

  private Integrity(Path directory) throws IOException {
    this.directory = directory;
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (name.matches("\\d{6,18}\\.log")) {
          logs.add(file);
        }
        wasCreated |= name.endsWith(".sst") || name.endsWith(".log");
        wasCreated |= name.startsWith("MANIFEST-") && !name.equals(FIRST_MANIFEST);
      }
    }
    logs.sort(Comparator.comparingLong(WriteAheadLogs::number));
  }

  /** Removes an incomplete last record from the log. Throws an exception for any other damage. */
  static void check(Path directory, Consumer<String> report) throws IOException, StoreException {
    Integrity integrity = new Integrity(directory);
    Path current = directory.resolve("CURRENT");
    if (Files.exists(current)) {
      WriteAheadLogs.check(integrity.logs, integrity.checkManifest(current), report);
    } else if (integrity.wasCreated) {
      throw DiskErrors.damaged(current + " is missing");
    }
  }

  static byte[] identity(Path directory) throws IOException, StoreException {
    Path identity = directory.resolve("IDENTITY");
    if (!Files.exists(identity)) {
      throw DiskErrors.damaged(identity + " is missing");
    }
    return new String(Files.readAllBytes(identity), StandardCharsets.ISO_8859_1)
        .strip()
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private Manifest checkManifest(Path current) throws IOException, StoreException {
    String line = new String(Files.readAllBytes(current), StandardCharsets.ISO_8859_1);
    Matcher named = CURRENT.matcher(line);
    if (!named.matches()) {
      throw DiskErrors.damaged(current + " is corrupt");
    }
    Path manifest = directory.resolve(named.group(1));
    if (!Files.exists(manifest)) {
      throw DiskErrors.damaged(manifest + " is missing");
    }
    if (logs.isEmpty() && !named.group(1).equals(FIRST_MANIFEST)) {
      throw DiskErrors.damaged("the log in " + directory + " is missing");
    }
    Manifest parsed = new Manifest();
    WriteAheadLog read;
    try {
      read = WriteAheadLog.read(manifest, (offset, record) -> parsed.apply(record));
    } catch (InvalidProtocolBufferException e) {
      throw DiskErrors.damaged(manifest + " is not a manifest");
    }
    // A damaged record may name the newest tables. RocksDB would ignore the record and delete those
    // tables.
    if (read.end() == End.TORN || read.end() == End.CORRUPT) {
      throw DiskErrors.damaged(manifest + " is corrupt at offset " + read.damage());
    }
    if (!Arrays.equals(parsed.identity(), identity(directory))) {
      throw DiskErrors.damaged(manifest + " is from another directory");
    }
    return parsed;
  }
}
