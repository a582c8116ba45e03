package cutline.cli.command;

import cutline.operations.TransportProtocol;
import cutline.operations.member.StoreLocation;
import cutline.rocksdb.RocksDbStore;
import cutline.runtime.ChannelOrderException;
import cutline.runtime.OtherProcessException;
import cutline.runtime.Store;
import cutline.runtime.memory.MemoryStore;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --store} and {@code --data}, which say where a member keeps its state. */
public final class DataDirectoryOptions {

  private static final String START_OVER =
      "start a new bank: stop all members and run `rm -r cutline-data` (this deletes all"
          + " balances and saved snapshots)";

  enum Kind {
    rocksdb,
    memory
  }

  @Option(
      names = "--store",
      paramLabel = "rocksdb|memory",
      defaultValue = "rocksdb",
      description =
          "Where to keep the state: in files that survive a crash, or in memory"
              + " (default: ${DEFAULT-VALUE}).")
  private Kind kind = Kind.rocksdb;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for the state (default:"
              + " cutline-data/NAME-PORT; for a client, cutline-data/client-ID).")
  private @Nullable Path data;

  /** Lets {@link #open} finish sooner, if the caller has other work to do first. */
  public void prepare() {
    if (kind == Kind.rocksdb) {
      RocksDbStore.preload();
    }
  }

  /**
   * Opens the store of a process.
   *
   * @param name the name of the default directory, which is used if {@code --data} is missing
   * @param report receives a line for each problem that was found and repaired
   */
  public Store open(String name, Consumer<String> report) throws CommandException {
    if (kind == Kind.memory) {
      return new MemoryStore();
    }
    try {
      return RocksDbStore.open(directory(name), report);
    } catch (Store.StoreException e) {
      throw new CommandException(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()));
    }
  }

  public CommandException unusable(String name, Store.StoreException e) {
    String where = kind == Kind.memory ? "memory" : directory(name).toString();
    String reason = e.getMessage();
    String hint = "";
    if (e instanceof ChannelOrderException other) {
      TransportProtocol protocol = TransportProtocol.of(other.stored());
      reason = "it belongs to a bank that uses " + protocol;
      hint = "use --transport %s, or ".formatted(protocol.word());
    } else if (e instanceof OtherProcessException && data == null) {
      reason = "it belongs to a bank with other members or opening balances";
      hint = "use its settings, or ";
    }
    // The advice to start over deletes the saved snapshots. If the store is damaged, they may be
    // all that is left, so only an intact store gets that advice.
    boolean isIntact = e instanceof ChannelOrderException || e instanceof OtherProcessException;
    hint += isIntact && data == null ? START_OVER : "choose another directory with --data";
    return new CommandException(ExitCode.CONFIGURATION, where + ": " + reason, hint);
  }

  public StoreLocation location(String name) {
    if (kind == Kind.memory) {
      return new StoreLocation("its memory", "start them again");
    }
    return new StoreLocation(
        directory(name).toAbsolutePath().toString(),
        data == null
            ? "run `rm -r cutline-data` wherever they ran"
            : "delete their --data directories");
  }

  private Path directory(String name) {
    return data == null ? Path.of("cutline-data", FileNames.of(name)) : data;
  }

  /**
   * Returns the thread on which a member should run. If commits wait for the disk, this is a
   * separate thread, so that the network's thread can receive messages during a commit.
   */
  public ScheduledExecutorService executor(ScheduledExecutorService network) {
    return kind == Kind.memory
        ? network
        : Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("process").daemon().factory());
  }
}
