package cutline.backup;

import static java.util.Objects.requireNonNull;

import cutline.backup.concurrent.Parallel;
import cutline.backup.cut.Cut;
import cutline.backup.cut.Preflight;
import cutline.backup.dump.DatabaseDump;
import cutline.backup.dump.LockWatch;
import cutline.backup.dump.TableLocks;
import cutline.backup.files.BackupFiles;
import cutline.backup.files.Spool;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.KafkaPreflight;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.model.SavedConnector;
import cutline.backup.postgres.Budget;
import cutline.backup.postgres.DatabasePreflight;
import cutline.backup.postgres.ExtensionData;
import cutline.backup.postgres.ServerPreflight;
import cutline.backup.postgres.WalArchive;
import cutline.backup.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One attempt to take a backup: runs the preflight checks, finds the cut, and saves it. */
final class BackupRun {

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofMinutes(5);

  private final Configuration configuration;
  private final Kafka kafka;
  private final BackupMethod method;
  private final Consumer<String> progress;

  private final Map<String, Manifest.Database> databases = new ConcurrentHashMap<>();
  private final Set<String> leftOut = new ConcurrentSkipListSet<>();
  private final Map<String, String> files = new ConcurrentHashMap<>();
  private final Map<String, Manifest.Topic> topics = new ConcurrentHashMap<>();
  private final List<BackupException> omissions = new CopyOnWriteArrayList<>();
  private final Map<String, LockWatch> watches = new ConcurrentHashMap<>();

  BackupRun(
      Configuration configuration, Kafka kafka, BackupMethod method, Consumer<String> progress) {
    this.configuration = configuration;
    this.kafka = kafka;
    this.method = method;
    this.progress = progress;
  }

  /** Returns why the saved backup lacks topics or tables that it was probably meant to have. */
  List<BackupException> omissions() {
    return omissions;
  }

  Manifest saveTo(BackupFiles backup) throws BackupException, IOException, InterruptedException {
    long start = System.nanoTime();
    Preflight preflight = Preflight.of(configuration, kafka, method).orThrow();
    omissions.addAll(preflight.kafka().omissions());
    leftOut.addAll(preflight.kafka().leftOut());
    leftOut.addAll(preflight.debezium().uncovered());
    try (Cut cut = new Cut(preflight, kafka, Spool.in(backup))) {
      if (method == BackupMethod.DUMP) {
        // A job that holds a table's lock is likely to rewrite the table, which would spoil the
        // cut.
        Parallel.each(
            preflight.databases(), each -> locks(each.database(), cut).awaitTables(Kind.BUSY));
      }
      progress.accept("Looking for a cut ...");
      String found = cut.find(configuration.timeout());
      Instant at = Instant.now();
      if (method == BackupMethod.DUMP) {
        // Even a snapshot that waits for its dump holds up CREATE INDEX CONCURRENTLY.
        for (DatabasePreflight each : preflight.databases()) {
          String name = each.database().name();
          watches.put(
              name,
              new LockWatch(each.database(), configuration.dumpOptions(name).giveWaySeconds()));
        }
      }
      progress.accept(found);
      for (SavedConnector connector : cut.connectors()) {
        files.put(connector.file(), backup.digest(connector.file()));
      }
      save(preflight, cut, backup);
      Manifest manifest =
          Manifest.of(
              at,
              Duration.ofNanos(System.nanoTime() - start),
              databases,
              topics,
              cut.connectors(),
              Stream.concat(configuration.excluded().stream(), leftOut.stream()).toList(),
              files);
      return omissions.isEmpty() ? manifest : manifest.asIncomplete();
    } finally {
      watches.values().forEach(LockWatch::close);
    }
  }

  private TableLocks locks(Database database, Cut cut) {
    return new TableLocks(
        cut.database(database.name()).session(),
        configuration.dumpOptions(database.name()).exclude(),
        configuration.timeout(),
        progress);
  }

  private void save(Preflight preflight, Cut cut, BackupFiles backup)
      throws BackupException, IOException, InterruptedException {
    List<Parallel.Step<BackupFiles>> parts = new ArrayList<>();
    for (ServerPreflight server : preflight.servers()) {
      Budget budget = server.budget();
      // Until its dump starts, nothing protects a database from TRUNCATE.
      List<DatabasePreflight> smallestFirst =
          server.databases().stream()
              .sorted(Comparator.comparingLong(DatabasePreflight::bytes))
              .toList();
      parts.add(to ->
          Parallel.each(
              smallestFirst,
              budget.databases(),
              each -> saveDatabase(each, budget.jobs(), cut, to)));
    }
    if (!cut.topics().isEmpty()) {
      parts.add(to -> saveRecords(preflight.kafka(), cut, to));
    }
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      long seconds = PROGRESS_INTERVAL.toSeconds();
      var _ =
          timer.scheduleWithFixedDelay(
              () -> progress.accept("Saved %s so far ...".formatted(size(backup.directory()))),
              seconds,
              seconds,
              TimeUnit.SECONDS);
      for (DatabasePreflight each : preflight.databases()) {
        long minutes = KEEP_ALIVE_INTERVAL.toMinutes();
        var _ =
            timer.scheduleWithFixedDelay(
                cut.database(each.database().name())::keepAlive,
                minutes,
                minutes,
                TimeUnit.MINUTES);
      }
      Parallel.each(parts, part -> part.run(backup));
    }
  }

  private void saveDatabase(DatabasePreflight preflight, int jobs, Cut cut, BackupFiles backup)
      throws BackupException, IOException, InterruptedException {
    Database database = preflight.database();
    String name = database.name();

    if (method == BackupMethod.DUMP) {
      ExtensionData extensions =
          ExtensionData.read(
              cut.database(name).session(), configuration.dumpOptions(name).exclude());
      omissions.addAll(extensions.omissions());
      leftOut.addAll(extensions.leftOut());
      String file = Manifest.dumpFile(name);
      Manifest.Dump dump =
          new DatabaseDump(locks(database, cut), requireNonNull(watches.get(name)), jobs)
              .save(backup.file(file), leftOut::add);
      databases.put(
          name, new Manifest.Database(preflight.origin(), preflight.version(), dump, null));
      files.put(file, backup.digest(file));
      progress.accept("Dumped %s (%s).".formatted(database, size(backup.file(file))));
    } else {
      Manifest.WalPosition position =
          WalArchive.await(cut.database(name).session(), cut.server(name).lsn());
      databases.put(
          name, new Manifest.Database(preflight.origin(), preflight.version(), null, position));
      progress.accept("The WAL of %s is archived beyond %s.".formatted(database, position.lsn()));
    }
  }

  private void saveRecords(KafkaPreflight preflight, Cut cut, BackupFiles backup)
      throws BackupException, IOException, InterruptedException {
    topics.putAll(cut.saveRecords());
    long inFlight = topics.values().stream().mapToLong(Manifest.Topic::records).sum();
    preflight.requireUnchanged();
    files.put(Manifest.RECORDS_FILE, backup.digest(Manifest.RECORDS_FILE));
    progress.accept("Copied %s from Kafka.".formatted(Words.count(inFlight, "record")));
  }

  private static String size(Path path) {
    long bytes = BackupFiles.size(path);
    return bytes < 1e6
        ? Math.ceilDiv(bytes, 1_000) + " kB"
        : String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6);
  }
}
