package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.concurrent.MiddleReading;
import cutline.backup.concurrent.Source;
import cutline.backup.cut.Cut;
import cutline.backup.cut.DoubleCollect;
import cutline.backup.cut.Preflight;
import cutline.backup.cut.Quiescer;
import cutline.backup.files.Spool;
import cutline.backup.kafka.Kafka;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.postgres.Session;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.services.BranchService;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures the backups for {@code verification/bench-src/report}, and appends the figures to the
 * file that the property {@code cutline.figures} names.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class BackupBenchmark {

  private static final Duration CELL_TIME = Duration.ofSeconds(5);

  @TempDir private Path directory;

  /** Adds a network's delay. */
  private record Distant(Source source, int millis) implements Source {
    @Override
    public void read() throws BackupException, IOException, InterruptedException {
      Thread.sleep(millis);
      source.read();
    }

    @Override
    public Set<String> readAgain() throws BackupException, InterruptedException {
      Thread.sleep(millis);
      return source.readAgain();
    }
  }

  /** The bank has three servers and a broker. Further databases share these servers. */
  @Test
  void timeToACut() throws Exception {
    try (KafkaCluster cluster = new KafkaCluster(1, "");
        BankServers servers = new BankServers(cluster, "", "A", "B", "C")) {
      Map<String, String> more = new TreeMap<>();
      for (int databases : List.of(3, 10, 30)) {
        for (int i = servers.servers.size() + more.size(); i < databases; i++) {
          PostgresCluster server = List.copyOf(servers.servers.values()).get(i % 3);
          server.create("more" + i);
          more.put("more" + i, server.url("more" + i, PostgresCluster.BACKUP));
        }
        Configuration configuration =
            Configuration.parse(servers.json(PostgresCluster.BACKUP, more));
        try (Kafka kafka = new Kafka(configuration);
            Cut cut =
                new Cut(
                    Preflight.of(configuration, kafka, BackupMethod.DUMP), kafka, Spool.NOWHERE)) {
          for (int interval : List.of(64, 28, 12)) {
            try (var _ =
                servers.bank.start(
                    new BranchService.Pace(2, Duration.ofMillis(interval), Duration.ZERO))) {
              Thread.sleep(2_000);
              String name = "cuts.%d.%d.".formatted(databases, interval);
              long before = committed(servers);
              long start = System.nanoTime();
              for (int roundTrip : List.of(0, 2)) {
                print(name + roundTrip, "count", List.of(cuts(cut, roundTrip)));
              }
              print(name + "commits", "1/s", List.of(commitsPerSecond(servers, before, start)));
            }
          }
        }
      }
    }
  }

  /** Returns how many cuts are found in {@link #CELL_TIME}. */
  private static double cuts(Cut cut, int roundTrip) throws Exception {
    long end = System.nanoTime() + CELL_TIME.toNanos();
    int found = 0;
    while (System.nanoTime() < end) {
      try {
        distant(cut, roundTrip, new Quiescer(List.of()))
            .find(Duration.ofNanos(end - System.nanoTime()));
        found += System.nanoTime() < end ? 1 : 0;
      } catch (BackupException e) {
        assertThat(e.kind()).isEqualTo(Kind.BUSY);
      }
      Thread.sleep(30); // Don't find the same quiet moment twice.
    }
    return found;
  }

  private static DoubleCollect distant(Cut cut, int roundTrip, Quiescer quiescer) {
    var sources =
        cut.sources().stream().<Source>map(source -> new Distant(source, roundTrip)).toList();
    List<MiddleReading> middle = new ArrayList<>();
    for (MiddleReading reading : cut.middleReadings()) {
      middle.add(() -> {
        Thread.sleep(2L * roundTrip); // Reading groups takes two round trips.
        return reading.read();
      });
    }
    return new DoubleCollect(sources, middle, quiescer);
  }

  /**
   * Alternates between 3 and 30 databases with quiesce triggers, while the bank saturates three of
   * them.
   */
  @Test
  void timeToAQuiescedCut() throws Exception {
    try (KafkaCluster cluster = new KafkaCluster(1, "");
        BankServers servers = new BankServers(cluster, "", "A", "B", "C");
        Kafka kafka = new Kafka(servers.source())) {
      servers.everywhere(QuiesceScripts.install());
      Map<String, String> urls = new TreeMap<>();
      for (var server : servers.servers.entrySet()) {
        urls.put(server.getKey(), server.getValue().url("bank", PostgresCluster.BACKUP));
        for (int i = 1; i < 10; i++) {
          server.getValue().create("more" + i);
          String owner = server.getValue().url("more" + i, PostgresCluster.OWNER);
          Fixture.sql(owner, "CREATE TABLE sale ()");
          Fixture.sql(owner, QuiesceScripts.install());
          urls.put(server.getKey() + i, server.getValue().url("more" + i, PostgresCluster.BACKUP));
        }
      }
      Configuration thirty =
          Configuration.parse(
              Fixture.json(
                  urls,
                  ", 'kafka': {'bootstrap.servers': '%s'}, 'topics': ['transfers-.*']"
                      .formatted(cluster.address())));
      try (var _ = servers.bank.start(new BranchService.Pace(2, Duration.ZERO, Duration.ZERO))) {
        servers.awaitTransfers();
        List<Double> few = new ArrayList<>();
        List<Double> many = new ArrayList<>();
        long before = committed(servers);
        long start = System.nanoTime();
        for (int round = 0; round < 11; round++) {
          few.add(millisToACut(servers.source(), kafka));
          many.add(millisToACut(thirty, kafka));
        }
        print("quiesced.3", "ms", few);
        print("quiesced.30", "ms", many);
        print("quiesced.30.commits", "1/s", List.of(commitsPerSecond(servers, before, start)));
      }
    }
  }

  private static double millisToACut(Configuration configuration, Kafka kafka) throws Exception {
    try (Cut cut =
        new Cut(Preflight.of(configuration, kafka, BackupMethod.DUMP), kafka, Spool.NOWHERE)) {
      long start = System.nanoTime();
      cut.find(Fixture.TIMEOUT);
      return (System.nanoTime() - start) / 1e6;
    }
  }

  private static long committed(BankServers servers) throws Exception {
    return servers.everywhere("SELECT pg_snapshot_xmax(pg_current_snapshot())").stream()
        .mapToLong(Long::parseLong)
        .sum();
  }

  private static double commitsPerSecond(BankServers servers, long before, long start)
      throws Exception {
    return (committed(servers) - before) * 1e9 / (System.nanoTime() - start);
  }

  /**
   * Times an extra customer's commits while a cut is searched, and for as long again without one.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void effectOnCommits(boolean isQuiesced) throws Exception {
    try (KafkaCluster cluster = new KafkaCluster(1, "");
        BankServers servers = new BankServers(cluster, "", "A", "B", "C");
        Kafka kafka = new Kafka(servers.source());
        Session customer =
            Fixture.session(
                servers.servers.firstEntry().getValue().url("bank", PostgresCluster.OWNER));
        var _ =
            servers.bank.start(
                new BranchService.Pace(2, Duration.ofMillis(isQuiesced ? 0 : 14), Duration.ZERO))) {
      servers.everywhere(isQuiesced ? QuiesceScripts.install() : "");
      Thread.sleep(3_000);
      String prefix = isQuiesced ? "quiesced." : "free.";
      Map<String, List<Double>> millis = new TreeMap<>();
      Function<String, List<Double>> series =
          name -> millis.computeIfAbsent(name, _ -> new ArrayList<>());
      Preflight preflight = Preflight.of(servers.source(), kafka, BackupMethod.DUMP);
      long before = committed(servers);
      long begin = System.nanoTime();
      while (System.nanoTime() - begin < 20e9) {
        try (Cut cut = new Cut(preflight, kafka, Spool.NOWHERE)) {
          FutureTask<String> search = new FutureTask<>(() -> cut.find(Fixture.TIMEOUT));
          long start = System.nanoTime();
          Thread.ofPlatform().start(search);
          List<Double> during = commits(customer, search::isDone);
          long end = System.nanoTime();
          search.get();
          series.apply("search").add((end - start) / 1e6);
          series.apply("during").addAll(during);
          series
              .apply("between")
              .addAll(commits(customer, () -> System.nanoTime() - end > end - start));
        }
      }
      print(prefix + "commits", "1/s", List.of(commitsPerSecond(servers, before, begin)));
      series.apply("slowest").add(Collections.max(series.apply("during")));
      millis.forEach((name, values) -> print(prefix + name, "ms", values));
    }
  }

  private static List<Double> commits(Session customer, BooleanSupplier isDone) throws Exception {
    List<Double> millis = new ArrayList<>();
    do {
      long start = System.nanoTime();
      customer.execute("UPDATE account SET balance = balance WHERE id = 0");
      millis.add((System.nanoTime() - start) / 1e6);
      Thread.sleep(8);
    } while (!isDone.getAsBoolean());
    return millis;
  }

  /** Without fsync, pgbench is bound by the processor, which is the worst case for triggers. */
  @Test
  void costOfTheIdleTriggers() throws Exception {
    Fixture app = new Fixture();
    String url = Fixture.postgres().url(app.name, PostgresCluster.OWNER);
    start("pgbench", "-iq", "-s4", url).assertSucceeds();
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      double[] rates = new double[2];
      for (int quiesced : List.of(i % 2, 1 - i % 2)) {
        app.sql(quiesced == 1 ? QuiesceScripts.install() : QuiesceScripts.remove());
        rates[quiesced] =
            Double.parseDouble(
                start("pgbench", "-c4", "-T1", url).readUntil("tps").split(" ", -1)[2]);
      }
      ratios.add(rates[1] / rates[0]);
    }
    print("idle-triggers.ratio", "ratio", ratios);
  }

  /** Cutline's time includes the start of its JVM. */
  @Test
  void aGigabyte() throws Exception {
    try (PostgresCluster server = new PostgresCluster("autovacuum = off\nmax_wal_size = 4GB")) {
      server.create("shop");
      for (int i = 0; i < 8; i++) {
        Fixture.sql(
            server.url("shop", PostgresCluster.OWNER),
            """
            CREATE TABLE t%1$s AS SELECT i AS id, md5(i::text) AS code, repeat(md5((-i)::text), 6)
              FROM generate_series(1, 480000) i;
            ALTER TABLE t%1$s ADD PRIMARY KEY (id); CREATE INDEX ON t%1$s (code)
            """
                .formatted(i));
      }
      String source = server.url("shop", PostgresCluster.BACKUP);
      String copy = server.url("copy", PostgresCluster.SUPERUSER);
      String jobs = "--jobs=" + Math.min(4, Runtime.getRuntime().availableProcessors());
      List<Double> takes = new ArrayList<>();
      List<Double> restores = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        String dump = directory.resolve("plain" + i).toString();
        double plainTake = secondsOf("pg_dump", "-Fd", jobs, "--file=" + dump, source);
        double take = seconds("take", Fixture.json(Map.of("shop", source), ""), directory);
        server.create("copy");
        double plainRestore =
            secondsOf("pg_restore", jobs, "--dbname=" + copy, dump)
                + secondsOf("psql", "-Xc", "ANALYZE", copy);
        server.execute("DROP DATABASE copy");
        double restore =
            seconds(
                "restore",
                Fixture.json(Map.of("shop", copy), ""),
                Backup.list(directory).getFirst().directory());
        server.execute("DROP DATABASE copy");
        System.out.printf(
            "take: %.1f s against %.1f s; restore: %.1f s against %.1f s%n",
            take, plainTake, restore, plainRestore);
        takes.add(take / plainTake);
        restores.add(restore / plainRestore);
      }
      print("gigabyte.take.ratio", "ratio", takes);
      print("gigabyte.restore.ratio", "ratio", restores);
    }
  }

  private static double secondsOf(String... command) throws Exception {
    long start = System.nanoTime();
    start(command).assertSucceeds();
    return (System.nanoTime() - start) / 1e9;
  }

  @Test
  void aMillionRecordsIn256Megabytes() throws Exception {
    Fixture app = new Fixture();
    app.createTopic(app.name, 4, Map.of());
    try (var producer = Fixture.producer(Map.of("batch.size", 256 << 10))) {
      for (int i = 0; i < 1_000_000; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(app.name, "key " + i, "%010d".formatted(i).repeat(50)));
      }
    }
    double take = seconds("take", app.json(app.name, PostgresCluster.BACKUP, "reader"), directory);
    Backup backup = Backup.list(directory).getFirst();
    Fixture.deleteTopics(app.name);
    double restore =
        seconds(
            "restore",
            app.json(app.copy, PostgresCluster.SUPERUSER, "restorer"),
            backup.directory());
    assertThat(backup.manifest().inFlight()).isEqualTo(1_000_000);
    print("records.take", "s", List.of(take));
    print("records.restore", "s", List.of(restore));
  }

  private static double seconds(Object... arguments) throws Exception {
    long start = System.nanoTime();
    // Like the launcher, use the optimizing compiler.
    Child.startWith(Map.of("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4"), arguments).assertSucceeds();
    return (System.nanoTime() - start) / 1e9;
  }

  private static Child start(String... command) throws IOException {
    command[0] = PostgresCluster.installed().orElseThrow().resolve(command[0]).toString();
    return new Child(PostgresCluster.program(List.of(command)).start());
  }

  /** Prints the median and the quartiles. */
  private static void print(String name, String unit, List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    IntFunction<Double> percentile = percent -> sorted.get(sorted.size() * percent / 100);
    String file = System.getProperty("cutline.figures", "target/figures.ndjson");
    try (PrintStream out = new PrintStream(new FileOutputStream(file, true), true, UTF_8)) {
      out.printf(
          "{\"name\":\"backup.%s\",\"unit\":\"%s\",\"value\":%s,\"low\":%s,\"high\":%s}%n",
          name, unit, percentile.apply(50), percentile.apply(25), percentile.apply(75));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
