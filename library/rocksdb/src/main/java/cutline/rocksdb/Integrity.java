package cutline.rocksdb;

import com.google.protobuf.InvalidProtocolBufferException;
import cutline.rocksdb.WriteAheadLog.End;
import cutline.runtime.store.Store.StoreException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * track_and_verify_wals_in_manifest}, RocksDB 11.14 fails in two ways:
 *
 * <ul>
 *   <li>It opens a store with wrong contents if a log is an older one, or comes from another store.
 *       {@link Manifest} and {@link WriteAheadLogs} detect this together ({@code
 *       RandomDamageTest}).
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

  /**
   * Whether some file shows that RocksDB has finished creating the database, so {@code CURRENT}
   * must exist.
   */
  private boolean wasCreated;

  /** The files whose last record is incomplete. */
  private final Map<Path, WriteAheadLog> torn = new LinkedHashMap<>();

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

  /**
   * Removes incomplete last records that were never confirmed. Throws an exception for any other
   * damage, except for a loss at the log's end that an operator has accepted.
   */
  static void check(StoreDirectory directory, LocationFingerprint location, Consumer<String> report)
      throws IOException, StoreException {
    Integrity integrity = new Integrity(directory.path());
    long confirmed = directory.end().read();
    Path current = directory.path().resolve("CURRENT");
    if (Files.exists(current)) {
      Manifest manifest = integrity.checkManifest(current, confirmed);
      WriteAheadLogs logs = new WriteAheadLogs(integrity.logs, manifest);
      Optional<String> loss = logs.loss(confirmed);
      if (loss.isPresent()) {
        location.requireLossAccepted(loss.get());
      }
      integrity.torn.putAll(logs.torn());
      integrity.cutTornFiles(report);
    } else if (integrity.wasCreated || confirmed > 0) {
      throw DiskErrors.damaged(current + " is missing");
    }
  }

  private void cutTornFiles(Consumer<String> report) throws IOException {
    for (var each : torn.entrySet()) {
      WriteAheadLog read = each.getValue();
      try (FileChannel channel = FileChannel.open(each.getKey(), StandardOpenOption.WRITE)) {
        channel.truncate(read.intact());
        channel.force(true);
      }
      report.accept(
          "%s: removed an incomplete end (%d bytes at offset %d)"
              .formatted(each.getKey(), read.size() - read.intact(), read.intact()));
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

  /**
   * Reads the manifest that {@code CURRENT} names, and checks that it is intact and belongs to this
   * store.
   */
  private Manifest checkManifest(Path current, long confirmed) throws IOException, StoreException {
    String line = new String(Files.readAllBytes(current), StandardCharsets.ISO_8859_1);
    Matcher named = CURRENT.matcher(line);
    if (!named.matches()) {
      throw DiskErrors.damaged(current + " is corrupt");
    }
    Path manifest = directory.resolve(named.group(1));
    if (!Files.exists(manifest)) {
      throw DiskErrors.damaged(manifest + " is missing");
    }
    if (logs.isEmpty() && (confirmed > 0 || !named.group(1).equals(FIRST_MANIFEST))) {
      throw DiskErrors.damaged("the log in " + directory + " is missing");
    }
    Manifest parsed = new Manifest();
    WriteAheadLog read;
    try {
      read = WriteAheadLog.read(manifest, (offset, record) -> parsed.apply(record));
    } catch (InvalidProtocolBufferException e) {
      throw DiskErrors.damaged(manifest + " is not a manifest");
    }
    if (read.end() == End.CORRUPT) {
      throw DiskErrors.damaged(read.corruption(manifest));
    }
    // A torn last record may be an interrupted append, or damage. Cutting it off is safe either
    // way, because RocksDB deletes old files only after it has synced the record that replaces
    // them. After an interrupted append, those files are all still there. After damage, a later
    // check finds a gap in the logs, or a missing table.
    if (read.end() == End.TORN) {
      torn.put(manifest, read);
    }
    if (!Arrays.equals(parsed.identity(), identity(directory))) {
      throw DiskErrors.damaged(manifest + " is from another directory");
    }
    return parsed;
  }
}
