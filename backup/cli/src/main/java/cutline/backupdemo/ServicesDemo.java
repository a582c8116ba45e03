package cutline.backupdemo;

import static java.util.Objects.requireNonNull;

import cutline.backup.Backup;
import cutline.backup.Trust;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.services.Audit;
import cutline.services.BranchService;
import cutline.services.ServiceBank;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** Backs up a bank while its money is moving, destroys all its servers, and restores them. */
public final class ServicesDemo {

  private static final String DATABASE = "bank";
  private static final Duration GAP = Duration.ofMillis(500);
  private static final Duration RUN_TIME = Duration.ofSeconds(2);

  private final List<String> names;
  private final boolean json;
  private final BranchService.Pace pace;
  private final SortedMap<String, PostgresCluster> servers = new ConcurrentSkipListMap<>();

  /**
   * With {@code json}, prints a line of JSON for each backup and for the result, instead of text.
   */
  public ServicesDemo(int branches, boolean json) {
    names = IntStream.range(0, branches).mapToObj(i -> Character.toString('A' + i)).toList();
    pace = new BranchService.Pace(1, Duration.ofMillis(30L * branches), GAP);
    this.json = json;
  }

  /**
   * Runs the demo, and returns whether all money was restored.
   *
   * @param repository a clone of Cutline's repository, in which Maven fetches the servers
   */
  public boolean run(Path repository, int backups) throws Exception {
    String jars = ServerJars.classPath(repository);
    System.err.printf("Starting Kafka and %d PostgreSQL servers for this demo …%n", names.size());
    FutureTask<KafkaCluster> starting = new FutureTask<>(() -> new KafkaCluster(jars, 1, ""));
    Thread.ofPlatform().daemon().start(starting);
    try {
      for (String name : names) {
        PostgresCluster server =
            new PostgresCluster(PostgresCluster.programs(jars), PostgresCluster.ARCHIVED);
        servers.put(name, server);
        server.create(DATABASE);
      }
      try (KafkaCluster kafka = starting.get()) {
        return run(kafka, backups);
      }
    } catch (ExecutionException e) {
      throw new IOException(requireNonNull(e.getCause()).getMessage(), e);
    } finally {
      for (PostgresCluster server : servers.values()) {
        server.close();
      }
    }
  }

  private boolean run(KafkaCluster kafka, int backups) throws Exception {
    SortedMap<String, String> urls = new TreeMap<>();
    servers.forEach(
        (name, server) -> urls.put(name, server.jdbcUrl(DATABASE, PostgresCluster.OWNER)));
    ServiceBank bank = new ServiceBank(urls, kafka.address());
    bank.create();
    say("Bank of %d branches · total $%,d · money is always moving", names.size(), bank.total());
    say("  Each has a PostgreSQL server. They pay through Kafka, and know nothing of Cutline.");

    List<Backup> taken = new ArrayList<>();
    long separate;
    try (var _ = bank.start(pace)) {
      Thread.sleep(RUN_TIME);
      separate = bank.auditSeparately(GAP).total();
      say(
          "Without Cutline, %d separate backups: total %,d  %s",
          names.size(),
          separate,
          separate == bank.total() ? "right, but only by luck" : verdict(separate, bank));
      for (int i = 0; i < backups; i++) {
        taken.add(take(kafka));
      }
    }

    Audit restored = restore(taken.getLast(), kafka, bank);
    try (var _ = bank.start(pace)) {
      Thread.sleep(RUN_TIME);
    }
    Audit later = bank.audit();
    say(
        "After the restored bank has run for a while: total %,d  %s",
        later.total(), verdict(later.total(), bank));
    say("For your own application: docs/backup/guide.md");
    if (json) {
      System.out.println(
          JsonMapper.shared()
              .createObjectNode()
              .put("schema", "cutline.backup-demo/1")
              .put("backup", taken.getLast().manifest().id())
              .put("total", later.total())
              .put("expected", bank.total())
              .put("oneByOne", separate));
    }
    return restored.total() == bank.total() && later.total() == bank.total();
  }

  private Backup take(KafkaCluster kafka) throws Exception {
    Backup backup =
        Backup.take(
            configuration(kafka, PostgresCluster.BACKUP),
            PostgresCluster.scratch(),
            BackupMethod.LSN,
            _ -> {});
    Manifest manifest = backup.verify(Trust.SIGNED);
    System.out.println(
        json
            ? manifest.json()
            : "With Cutline, backup %s:%n  %s"
                .formatted(manifest.id(), String.join("\n  ", manifest.coverage())));
    return backup;
  }

  private Audit restore(Backup backup, KafkaCluster kafka, ServiceBank bank) throws Exception {
    say("Deleting all databases and Kafka, and restoring the backup …");
    kafka.wipe();
    for (var each : backup.manifest().databases().entrySet()) {
      requireNonNull(servers.get(each.getKey()))
          .recover(requireNonNull(each.getValue().recovery()).postgresql());
    }
    backup.restore(configuration(kafka, PostgresCluster.SUPERUSER), Trust.SIGNED, _ -> {});
    Audit audit = bank.audit();
    audit.balances().forEach((name, balance) -> say("  branch %-7s %,10d", name, balance));
    say("  in outboxes    %,10d", audit.inOutboxes());
    say("  only in Kafka  %,10d", audit.onlyInKafka());
    say("  total          %,10d  %s", audit.total(), verdict(audit.total(), bank));
    return audit;
  }

  private Configuration configuration(KafkaCluster kafka, String role) throws BackupException {
    Map<String, Object> databases = new TreeMap<>();
    servers.forEach(
        (name, server) -> databases.put(name, Map.of("url", server.url(DATABASE, role))));
    return Configuration.parse(
        JsonMapper.shared()
            .writeValueAsString(
                Map.of(
                    "databases",
                    databases,
                    "kafka",
                    Map.of("bootstrap.servers", kafka.address()),
                    "topics",
                    List.of("transfers-.*"))));
  }

  private static String verdict(long total, ServiceBank bank) {
    long missing = bank.total() - total;
    return missing == 0
        ? "✓ exact"
        : "✗ %,d %s".formatted(Math.abs(missing), missing > 0 ? "missing" : "too many");
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void say(String format, Object... values) {
    if (!json) {
      System.out.println(format.formatted(values));
    }
  }
}
