package cutline.bank.archive;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.ConfigurationException;
import cutline.runtime.files.Directories;
import cutline.runtime.files.FileErrors;
import cutline.runtime.files.PrivateFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A directory of completed snapshots, one file each (docs/formats.md). Several processes and banks
 * may share the directory.
 */
public final class SnapshotArchive {

  public static final int MAX_SNAPSHOTS = 1_000;

  private static final int MAX_BYTES = 64 << 20;

  /** One of a file's last fields. Reading only the tail spares us parsing every file. */
  private static final Pattern BANK = Pattern.compile(",\"bank\":\"([0-9a-f]{32})\",");

  private static final int TAIL_BYTES = 256;

  private final Path directory;
  private final int maxSnapshots;

  /** The files of the last listing. They never change, so each is examined once. */
  private volatile Map<Path, Dated> known = Map.of();

  /** {@code bank} is {@code null} if the file is unreadable or truncated. */
  private record Dated(ArchiveName name, long archivedAt, @Nullable String bank) {}

  public SnapshotArchive(Path directory, int maxSnapshots) {
    this.directory = directory;
    this.maxSnapshots = maxSnapshots;
  }

  public Path directory() {
    return directory;
  }

  /**
   * Adds a snapshot, but never in place of a different one. If its bank has too many snapshots, the
   * oldest are deleted. Another bank's snapshots stay, because they may be all that is left of it.
   */
  public ArchiveName add(ArchivedSnapshot snapshot) throws IOException {
    return add(snapshot, maxSnapshots);
  }

  /** Adds a snapshot, and deletes nothing. */
  void addWithoutLimit(ArchivedSnapshot snapshot) throws IOException {
    add(snapshot, Integer.MAX_VALUE);
  }

  private ArchiveName add(ArchivedSnapshot snapshot, int limit) throws IOException {
    PrivateFiles.createDirectories(directory);
    ArchiveName name = ArchiveName.of(snapshot);
    byte[] content = JsonChecksum.seal(snapshot.json());
    if (contains(name, content)) {
      return name;
    }
    // Snapshots are sorted by date, so the new file needs the latest date even if the clock was set
    // back.
    List<Dated> before = dated();
    long last = before.isEmpty() ? 0 : before.getLast().archivedAt();
    write(name.file(), content, Math.max(System.currentTimeMillis(), last + 1));
    List<Dated> own = before.stream().filter(each -> snapshot.bank().equals(each.bank())).toList();
    for (Dated old : own.subList(0, Math.max(0, own.size() + 1 - limit))) {
      if (!Files.exists(keepFile(old.name()))) {
        Files.deleteIfExists(directory.resolve(old.name().file()));
      }
    }
    return name;
  }

  private boolean contains(ArchiveName name, byte[] content) throws IOException {
    try (InputStream in = Files.newInputStream(directory.resolve(name.file()))) {
      if (!Arrays.equals(in.readNBytes(content.length + 1), content)) {
        throw new IOException(name.file() + " already holds a different snapshot");
      }
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Keeps a snapshot, however many newer ones are added. */
  public void keep(ArchiveName name) throws ConfigurationException {
    try {
      Files.write(keepFile(name), new byte[0]);
    } catch (IOException e) {
      throw new ConfigurationException(FileErrors.text(e), e);
    }
  }

  private Path keepFile(ArchiveName name) {
    return directory.resolve(name.file() + ".keep");
  }

  private void write(String file, byte[] bytes, long archivedAt) throws IOException {
    Path partial = Files.createTempFile(directory, ".", ".partial");
    try {
      // Unlike a FileChannel, a stream stays open when Ctrl-C interrupts the thread.
      try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
        out.write(bytes);
        Files.setLastModifiedTime(partial, FileTime.fromMillis(archivedAt));
        out.getFD().sync();
      }
      Files.move(partial, directory.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
    try {
      Directories.sync(directory);
    } catch (ClosedByInterruptException e) {
      // Ignore the error, because the operating system will soon flush the directory anyway.
    }
  }

  /** Returns the names of all snapshots, oldest first. */
  public List<ArchiveName> names() throws ConfigurationException {
    try {
      return dated().stream().map(Dated::name).toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw new ConfigurationException(FileErrors.text(e), e);
    }
  }

  private List<Dated> dated() throws IOException {
    Map<Path, Dated> found = new HashMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Dated examined = known.get(file);
        if (examined != null) {
          found.put(file, examined);
        } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          ArchiveName.parse(file.getFileName().toString())
              .map(name -> new Dated(name, file.toFile().lastModified(), bankOf(file)))
              .ifPresent(dated -> found.put(file, dated));
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    known = found;
    List<Dated> snapshots = new ArrayList<>(found.values());
    // Sort snapshots from the same millisecond by id, so that A.1.10 comes after A.1.9.
    snapshots.sort(
        Comparator.comparingLong(Dated::archivedAt)
            .thenComparingInt(dated -> dated.name().id().length())
            .thenComparing(dated -> dated.name().id()));
    return snapshots;
  }

  private static @Nullable String bankOf(Path file) {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      byte[] tail = new byte[(int) Math.min(in.length(), TAIL_BYTES)];
      in.seek(in.length() - tail.length);
      in.readFully(tail);
      Matcher bank = BANK.matcher(new String(tail, StandardCharsets.UTF_8));
      return bank.find() ? bank.group(1) : null;
    } catch (IOException e) {
      return null;
    }
  }

  /**
   * Finds a snapshot by its id or the beginning of its id. The id may start with the snapshot's
   * tag, as in {@code 5f3a9c01-A.1.7}. Of several snapshots with the same id, this method finds the
   * newest.
   *
   * @param bank the id of the bank to prefer if several banks have a match, if any
   * @throws ConfigurationException if nothing matches, or snapshots with different ids do
   */
  public ArchiveName find(String word, @Nullable String bank) throws ConfigurationException {
    List<ArchiveName> all = names();
    String id = ArchiveName.shortened(word);
    List<ArchiveName> meant =
        only(all, name -> name.id().equals(id) || name.qualified().equals(word));
    if (meant.isEmpty()) {
      meant =
          only(
              all,
              name ->
                  name.id().startsWith(word)
                      || (word.startsWith(name.tag()) && name.qualified().startsWith(word)));
    }
    if (meant.isEmpty()) {
      throw new ConfigurationException(
          "there is no snapshot %s in %s; %s"
              .formatted(
                  word,
                  directory,
                  all.isEmpty() ? "the archive is empty" : "the newest is " + all.getLast().id()));
    }
    List<ArchiveName> own = only(meant, name -> bank != null && mayBelongTo(bank, name));
    List<ArchiveName> left = own.isEmpty() ? meant : own;
    List<String> ids = left.stream().map(ArchiveName::id).distinct().toList();
    if (ids.size() > 1) {
      throw new ConfigurationException(
          "%s matches several snapshots: %s".formatted(word, String.join(", ", ids)));
    }
    return left.getLast();
  }

  private boolean mayBelongTo(String bank, ArchiveName name) {
    try {
      return read(name).bank().equals(bank);
    } catch (ConfigurationException e) {
      return true; // Reading the snapshot will report the damage.
    }
  }

  private static List<ArchiveName> only(List<ArchiveName> names, Predicate<ArchiveName> meant) {
    return names.stream().filter(meant).toList();
  }

  /**
   * Reads a snapshot, and checks its checksum and its totals.
   *
   * @throws ConfigurationException if the file is unreadable, damaged or renamed
   */
  public ArchivedSnapshot read(ArchiveName name) throws ConfigurationException {
    Path file = directory.resolve(name.file());
    ArchivedSnapshot snapshot;
    try {
      snapshot = ArchivedSnapshot.read(open(file));
    } catch (RuntimeException e) {
      throw new ConfigurationException(file + " is not a complete and consistent snapshot", e);
    }
    ArchiveName own = ArchiveName.of(snapshot);
    if (!own.equals(name)) {
      throw new ConfigurationException(file + " was renamed; its original name is " + own.file());
    }
    return snapshot;
  }

  private static String open(Path file) throws ConfigurationException {
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      return JsonChecksum.open(file.toString(), in.readNBytes(MAX_BYTES));
    } catch (IOException e) {
      throw new ConfigurationException(FileErrors.text(e), e);
    }
  }

  /**
   * Returns {@code bank} with the money in an archived snapshot. {@code heirs} maps each branch
   * that has left to the branch that gets its money.
   */
  public BankDefinition startFrom(String id, BankDefinition bank, Map<String, String> heirs)
      throws ConfigurationException {
    ArchiveName name = find(id, null);
    List<ArchiveName> namesakes = only(names(), each -> each.id().equals(name.id()));
    if (namesakes.size() > 1 && !id.startsWith(name.tag())) {
      throw new ConfigurationException(
          "several banks have a snapshot %s; name one of these (oldest first): %s"
              .formatted(
                  name.id(),
                  namesakes.stream()
                      .map(ArchiveName::qualified)
                      .collect(Collectors.joining(", "))));
    }
    ArchivedSnapshot archived = read(name);
    try {
      BankDefinition started = bank.from(archived.snapshot(), heirs);
      keep(name); // The controller needs the snapshot at every start.
      return started;
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()), e);
    }
  }
}
