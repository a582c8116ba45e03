package cutline.operations;

import cutline.bank.config.BankAddress;
import cutline.bank.config.Member;
import cutline.runtime.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lists the banks that this user is running on this machine, so that commands in other terminals
 * can find them. Each process that runs or belongs to a bank has a subdirectory, which also
 * contains the data of temporary banks. If a process is killed, the next process that lists the
 * banks deletes the killed process's subdirectory.
 */
public final class RunningBanks {

  private static final String BANK = "bank";

  /**
   * A process locks this file for as long as it runs. The process's id alone would prove nothing,
   * because a later process may get the same id.
   */
  private static final String LOCK = "lock";

  /**
   * The locks held by this process. Don't open the locked files anywhere else in this process,
   * because closing any descriptor of a file releases its lock.
   */
  private static final Map<Path, FileChannel> LOCKED = new ConcurrentHashMap<>();

  private final Path directory;
  private final Path own;

  public RunningBanks() {
    this(defaultDirectory());
  }

  public RunningBanks(Path directory) {
    this.directory = directory;
    this.own = directory.resolve("" + ProcessHandle.current().pid());
  }

  private static Path defaultDirectory() {
    String chosen = System.getenv("CUTLINE_RUNTIME_DIR");
    if (chosen != null && !chosen.isEmpty()) {
      return Path.of(chosen);
    }
    try {
      return PrivateFiles.temporary("cutline-");
    } catch (IOException e) {
      // The temporary directory isn't writable. Using this path will report that.
      return Path.of(System.getProperty("java.io.tmpdir", ""), "cutline");
    }
  }

  /** A bank, and the id of the process that registered it. */
  public record Running(long pid, BankAddress bank) {

    public boolean hasMemberAt(InetSocketAddress address) {
      InetSocketAddress resolved =
          new InetSocketAddress(address.getHostString(), address.getPort());
      return bank.members().stream()
          .anyMatch(member -> new InetSocketAddress(member.host(), member.port()).equals(resolved));
    }
  }

  public Path newData() throws IOException {
    // Listing the banks also deletes the data of killed processes.
    var _ = list();
    try {
      prepare();
      return Files.createTempDirectory(own, "data");
    } catch (IOException e) {
      // Other commands won't find this bank, but it can still use an ordinary temporary directory.
      // If this process is killed, nothing will delete that directory.
      return Files.createTempDirectory("cutline-bank");
    }
  }

  public synchronized void add(BankAddress bank) throws IOException {
    prepare();
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s %d %s".formatted(bank.id(), bank.total(), TransportProtocol.of(bank.order()).word()));
    for (Member member : bank.members()) {
      lines.add("%s %s %d".formatted(member.name(), member.host(), member.port()));
    }
    Path file = own.resolve(BANK);
    Path written = Files.write(file.resolveSibling("new"), lines);
    Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
  }

  public void add(BankAddress bank, Consumer<String> warnings) {
    try {
      add(bank);
    } catch (IOException e) {
      warnings.accept("other commands can find this bank only with --bank: " + e.getMessage());
    }
  }

  public synchronized void remove() {
    synchronized (LOCKED) {
      try {
        Files.deleteIfExists(own.resolve(BANK));
        FileChannel lock = LOCKED.get(own);
        // If the directory still contains data, keep the lock file. The next process that lists the
        // banks will see that nobody holds the lock, and will delete everything.
        if (lock != null && isOnlyFile(own.resolve(LOCK))) {
          Files.delete(own.resolve(LOCK));
          Files.delete(own);
          LOCKED.remove(own);
          lock.close();
        }
      } catch (IOException e) {
        // The next process that lists the banks will delete the remaining files.
      }
    }
  }

  private static boolean isOnlyFile(Path file) throws IOException {
    try (Stream<Path> files = Files.list(file.getParent())) {
      return files.allMatch(file::equals);
    }
  }

  /**
   * Returns all banks that have a running process, without duplicates. Also deletes the files of
   * killed processes.
   */
  public List<Running> list() {
    List<Running> all = new ArrayList<>();
    try {
      if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
        return List.of();
      }
      PrivateFiles.claim(directory);
      try (DirectoryStream<Path> processes =
          Files.newDirectoryStream(directory, RunningBanks::isOfProcess)) {
        for (Path process : processes) {
          if (isGone(process)) {
            delete(process);
          } else if (Files.exists(process.resolve(BANK))) {
            read(process, all::add);
          }
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      return List.of();
    }
    all.sort(Comparator.comparingLong(Running::pid));
    // Compare the whole addresses, because two banks of clients can have the same id.
    Map<List<?>, Running> byBank = new LinkedHashMap<>();
    all.forEach(running ->
        byBank.putIfAbsent(
            List.of(running.bank().id(), running.bank().sockets(), running.bank().order()),
            running));
    return List.copyOf(byBank.values());
  }

  /**
   * Whether the process that used this subdirectory has ended. A new process may have the same id,
   * but doesn't hold the lock.
   */
  private static boolean isGone(Path process) throws IOException {
    Path lock = process.resolve(LOCK);
    if (ProcessHandle.of(pid(process)).isEmpty()) {
      return true;
    } else if (LOCKED.containsKey(process) || !Files.exists(lock)) {
      return false;
    }
    try (FileChannel file = FileChannel.open(lock, StandardOpenOption.WRITE);
        FileLock locked = file.tryLock()) {
      return locked != null;
    }
  }

  private static boolean isOfProcess(Path path) {
    return path.getFileName().toString().matches("\\d{1,10}");
  }

  private static long pid(Path process) {
    return Long.parseLong(process.getFileName().toString());
  }

  private static void read(Path process, Consumer<Running> found) {
    try {
      List<String> lines = Files.readAllLines(process.resolve(BANK));
      String[] bank = lines.getFirst().split(" ", 3);
      List<Member> members = new ArrayList<>();
      for (String line : lines.subList(1, lines.size())) {
        String[] member = line.split(" ", 3);
        members.add(new Member(member[0], member[1], Integer.parseInt(member[2])));
      }
      BankAddress address =
          new BankAddress(
              bank[0],
              Long.parseLong(bank[1]),
              members,
              TransportProtocol.of(bank[2]).orElseThrow().order());
      found.accept(new Running(pid(process), address));
    } catch (IOException
        | IllegalArgumentException
        | IndexOutOfBoundsException
        | NoSuchElementException e) {
      // Skip this bank, because its process has just ended or its file is damaged.
    }
  }

  /**
   * Deletes a directory with its contents, without following links. Files that can't be deleted are
   * left behind.
   */
  public static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      // Another process may still be writing to this directory, so leave the remaining files
      // behind.
    }
  }

  private void prepare() throws IOException {
    // Another user who controlled the directory could make this user's commands connect to a fake
    // bank.
    PrivateFiles.claim(directory);
    synchronized (LOCKED) {
      if (!LOCKED.containsKey(own)) {
        delete(own);
        Files.createDirectories(own);
        Path lock = Files.createTempFile(own, LOCK, "");
        FileChannel file = FileChannel.open(lock, StandardOpenOption.WRITE);
        file.lock();
        // Move the file only after locking it, so that no other process sees the file unlocked.
        Files.move(lock, own.resolve(LOCK));
        LOCKED.put(own, file);
      }
    }
  }
}
