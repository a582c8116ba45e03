package cutline.cli.command;

import cutline.operations.TransportProtocol;
import cutline.operations.member.StoreLocation;
import cutline.postgres.PostgresStore;
import cutline.rocksdb.RocksDbStore;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.ChannelOrderException;
import cutline.runtime.store.OtherProcessException;
import cutline.runtime.store.Store;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --store} and {@code --data}, which say where a member keeps its state. */
public final class StoreOptions {

  private static final String ROCKSDB = "rocksdb";
  private static final String MEMORY = "memory";

  @Option(
      names = "--store",
      paramLabel = "rocksdb|memory|URL",
      defaultValue = ROCKSDB,
      description =
          "Where to keep the state: in files that survive a crash, in memory, or in a database (default: ${DEFAULT-VALUE}).%n"
              + "A URL: postgresql://USER@HOST/DATABASE")
  private String kind = ROCKSDB;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for rocksdb's files (default: cutline-data/NAME-PORT; for a client,"
              + " cutline-data/client-ID).")
  private @Nullable Path data;

  private Path directory = Path.of("");
  private @Nullable PostgresUrl database;

  /**
   * Checks the options, and starts to load what {@link #open} needs. Call this first.
   *
   * @param name the name of the default directory, which is used if {@code --data} is missing
   */
  public void prepare(String name) throws CommandException {
    directory = data == null ? Path.of("cutline-data", FileNames.of(name)) : data;
    if (kind.equals(ROCKSDB)) {
      RocksDbStore.preload();
    } else if (!kind.equals(MEMORY)) {
      database = PostgresUrl.parse(kind, System.getenv());
    }
  }

  /** {@code report} receives a line for each problem that the store repairs or waits out. */
  public Store open(String member, Consumer<String> report) throws CommandException {
    try {
      if (database != null) {
        return PostgresStore.open(database.source(), database.schema(), member, report);
      }
      return kind.equals(MEMORY) ? new MemoryStore() : RocksDbStore.open(directory, report);
    } catch (Store.StoreException e) {
      String where = database == null ? "" : database.address() + ": ";
      throw new CommandException(ExitCode.CONFIGURATION, where + e.getMessage());
    }
  }

  public CommandException unusable(Store.StoreException e) {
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
    if (database != null) {
      hint += "choose another schema with the URL's parameter currentSchema";
    } else if (isIntact && data == null) {
      hint += "start a new bank: stop all members and " + location().howToStartOver();
    } else {
      hint += "choose another directory with --data";
    }
    return new CommandException(ExitCode.CONFIGURATION, location().name() + ": " + reason, hint);
  }

  public StoreLocation location() {
    if (database != null) {
      return new StoreLocation(
          database.address(), "drop their tables (see docs/use/machines.md#starting-over)");
    }
    if (kind.equals(MEMORY)) {
      return new StoreLocation("its memory", "start them again");
    }
    return new StoreLocation(
        directory.toAbsolutePath().toString(),
        data == null
            ? "run `rm -r cutline-data` (this deletes all balances and saved snapshots)"
            : "delete their --data directories");
  }

  /**
   * Returns the thread on which a member should run. If commits wait for the disk, this is a
   * separate thread, so that the network's thread can receive messages during a commit.
   */
  public ScheduledExecutorService executor(ScheduledExecutorService network) {
    return kind.equals(MEMORY)
        ? network
        : Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("process").daemon().factory());
  }
}
