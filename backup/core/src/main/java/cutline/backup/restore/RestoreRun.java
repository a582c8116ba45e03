package cutline.backup.restore;

import cutline.backup.concurrent.Parallel;
import cutline.backup.debezium.DebeziumRestore;
import cutline.backup.files.RestoreJob;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.KafkaRestore;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.Budget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Restores a verified backup. All targets are checked before any is changed. */
public final class RestoreRun {

  interface Step {
    void run() throws BackupException, IOException, InterruptedException;
  }

  /** The databases that share a server, and so its connections. */
  private record Server(List<DatabaseRestore> databases, Budget budget) {}

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

  private final RestoreJob job;
  private final List<DatabaseRestore> databases = new ArrayList<>();
  private final Map<String, Server> servers = new HashMap<>();
  private final List<String> notes = new ArrayList<>();
  private @Nullable KafkaRestore topics;

  public RestoreRun(RestoreJob job) {
    this.job = job;
  }

  /** Returns the ways in which the result differs from the backup. */
  public List<String> run(Kafka kafka) throws BackupException, IOException, InterruptedException {
    DebeziumRestore connectors = new DebeziumRestore(job, kafka);
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      check(kafka, connectors);
      prepare(connectors);
      showProgress(timer);
      restoreDatabases();
      if (topics != null) {
        restoreChannels(topics, connectors);
      }
      requireUnchanged();
      for (DatabaseRestore database : databases) {
        database.finish();
        notes.addAll(database.notes());
      }
      return notes;
    } finally {
      databases.forEach(DatabaseRestore::close);
      if (topics != null) {
        topics.close();
      }
    }
  }

  private void showProgress(ScheduledExecutorService timer) {
    long start = System.nanoTime();
    Runnable report =
        () -> {
          long elapsed = Duration.ofNanos(System.nanoTime() - start).toSeconds();
          job.progress().accept("Still restoring after %d s ...".formatted(elapsed));
        };
    long seconds = PROGRESS_INTERVAL.toSeconds();
    var _ = timer.scheduleWithFixedDelay(report, seconds, seconds, TimeUnit.SECONDS);
  }

  /** A database that fails doesn't stop the others. */
  private void restoreDatabases() throws BackupException, IOException, InterruptedException {
    List<BackupException> failures = Collections.synchronizedList(new ArrayList<>());
    Parallel.each(
        servers.values(),
        server ->
            Parallel.each(
                server.databases(),
                server.budget().databases(),
                each -> collect(failures, () -> each.restore(server.budget().jobs()))));
    BackupException.throwAll(failures);
  }

  /** Compares one database of a server at a time, because a comparison locks all its tables. */
  private void requireUnchanged() throws BackupException, IOException, InterruptedException {
    List<BackupException> failures = Collections.synchronizedList(new ArrayList<>());
    Parallel.each(
        servers.values(),
        server -> {
          for (DatabaseRestore each : server.databases()) {
            collect(failures, each::requireUnchanged);
          }
        });
    BackupException.throwAll(failures);
  }

  private void restoreChannels(KafkaRestore records, DebeziumRestore connectors)
      throws BackupException, IOException, InterruptedException {
    boolean wasComplete = records.isComplete();
    records.restore();
    if (!wasComplete) {
      connectors.requireNoRegistry();
    }
    for (DatabaseRestore database : databases) {
      database.replayEvents(connectors);
    }
    notes.addAll(connectors.publish(records.restoredEnds()));
  }

  private void check(Kafka kafka, DebeziumRestore connectors)
      throws BackupException, IOException, InterruptedException {
    Set<String> names = job.manifest().databases().keySet();
    if (!job.target().databases().keySet().equals(names)) {
      throw BackupException.refused(
          "\"databases\" must have the same names as the backup: " + String.join(", ", names));
    }
    List<BackupException> reasons = new ArrayList<>();
    collect(reasons, connectors::plan);
    Map<List<String>, Database> taken = new HashMap<>();
    for (Database database : job.target().databases().values()) {
      DatabaseRestore restore;
      try {
        restore = new DatabaseRestore(job, database);
      } catch (BackupException e) {
        reasons.add(e);
        continue;
      }
      add(restore);
      collect(reasons, () -> restore.check(taken, connectors));
    }
    BackupException.throwAll(reasons);
    if (!job.manifest().topics().isEmpty()) {
      checkTopics(kafka, connectors); // This comes last, because it fences other runs' producers.
    }
  }

  /** Throws as soon as a server runs short of connections, so that no more are opened. */
  private void add(DatabaseRestore database) throws BackupException {
    databases.add(database);
    String id = database.server();
    Server known = servers.get(id);
    List<DatabaseRestore> all = known == null ? new ArrayList<>() : known.databases();
    all.add(database);
    servers.put(id, new Server(all, database.budget(all)));
  }

  private void checkTopics(Kafka kafka, DebeziumRestore connectors)
      throws BackupException, IOException, InterruptedException {
    if (job.target().kafka().isEmpty()) {
      throw BackupException.refused("the backup has topics, so the configuration needs \"kafka\"");
    }
    topics = new KafkaRestore(job, kafka, connectors);
    topics.check();
    if (!topics.isComplete()) {
      connectors.requireNoConnectors();
    }
  }

  private void prepare(DebeziumRestore connectors)
      throws BackupException, IOException, InterruptedException {
    for (DatabaseRestore database : databases) {
      database.fence();
    }
    if (topics != null) {
      // Topics come first: Kafka reports what a topic's ACLs allow only once it exists.
      topics.prepare();
    }
    List<BackupException> reasons = new ArrayList<>();
    Map<String, Set<String>> newRoles = new HashMap<>();
    for (DatabaseRestore database : databases) {
      collect(reasons, () -> database.prepare(newRoles));
    }
    for (DatabaseRestore database : databases) {
      collect(reasons, () -> database.setPasswords(connectors));
    }
    BackupException.throwAll(reasons);
  }

  /** Runs a step, and adds its failure to {@code reasons}. */
  static void collect(List<BackupException> reasons, Step step)
      throws IOException, InterruptedException {
    try {
      step.run();
    } catch (BackupException e) {
      reasons.add(e);
    }
  }
}
