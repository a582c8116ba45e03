package cutline.backupcli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backupdemo.ServerJars;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts in {@code examples/nightly}. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NightlyScriptsIT {

  private static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
  private static final Path NIGHTLY = PROJECT.resolve("examples/nightly");
  private static final String REHEARSE = "rehearse backups check metrics";
  private static final String LAST_SUCCESS = "cutline_rehearsal_last_success_timestamp_seconds";

  @TempDir private Path directory;
  @AutoClose private PostgresCluster server;

  @BeforeEach
  void start() throws Exception {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    server = new PostgresCluster();
    server.execute("CREATE TABLE sale AS SELECT 4711 AS id");
  }

  @Test
  void aRehearsalRestoresTheNewestBackupAndCannotReachTheSource() throws Exception {
    requireSandbox();
    take("");
    server.execute("UPDATE sale SET id = 42");
    String jars = ServerJars.classPath(PROJECT);
    Path libs = Files.createDirectories(directory.resolve("kafka/libs"));
    for (String jar : jars.split(File.pathSeparator, -1)) {
      if (jar.endsWith(".jar")) {
        Files.copy(Path.of(jar), libs.resolve(Path.of(jar).getFileName()));
      }
    }
    try (KafkaCluster kafka = new KafkaCluster(jars, 1, "auto.create.topics.enable=true");
        var producer =
            new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", kafka.address()),
                new StringSerializer(),
                new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "expired")).get();
      producer.send(new ProducerRecord<>("orders", "in flight")).get();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
        var orders = new TopicPartition("orders", 0);
        admin
            .alterConsumerGroupOffsets("stray", Map.of(orders, new OffsetAndMetadata(0)))
            .all()
            .get();
        admin.deleteRecords(Map.of(orders, RecordsToDelete.beforeOffset(1))).all().get();
      }
      String topics =
          ", 'kafka': {'bootstrap.servers': '%s'}, 'topics': ['orders']".formatted(kafka.address());
      assertThat(take(topics)).contains("expired before group stray read them");
    }
    String source = server.url("postgres", PostgresCluster.SUPERUSER);
    script(
        "check",
        """
        PGPASSWORD=%s psql %s -c 'DROP TABLE sale'
        rm -rf /rehearsal/backup/manifest.json %s/backups
        test "$(psql -At service=shop -c 'TABLE sale')" = 42
        """
            .formatted(PostgresCluster.PASSWORD, source, directory));

    assertThat(shell(REHEARSE)).contains("1 record", "no offset  stray", "has passed your check");
    assertThat(shell("cat metrics"))
        .containsPattern("run_success\\{.*} 1\n" + LAST_SUCCESS + "\\{.*} \\d{10}");
    assertThat(NIGHTLY.resolve("alerts.yml")).content().contains(LAST_SUCCESS);
    server.execute("TABLE sale");
    assertThat(shell("ls backups/*/manifest.json")).hasLineCount(2);
    assertThat(shell("ls")).doesNotContain("cutline-rehearsal");
  }

  @Test
  @Tag("root")
  void aFailedRehearsalKeepsTheTimeOfTheLastSuccess() throws Exception {
    requireSandbox();
    script("check", "exit 3");
    assertThat(shell("! " + REHEARSE)).contains("there is no backup");
    assertThat(shell("cat metrics").lines()).hasSize(2).allMatch(line -> line.endsWith(" 0"));
    take("");
    Files.writeString(directory.resolve("metrics"), LAST_SUCCESS + "{} 1234\n");
    script("prepare", "psql 'service=shop dbname=postgres' -c 'CREATE ROLE early'");
    assertThat(shell("! PREPARE=prepare " + REHEARSE))
        .contains("CREATE ROLE", "your check has failed with exit code 3");
    assertThat(shell("cat metrics"))
        .containsPattern("run_success\\{.*} 0\n" + LAST_SUCCESS + "\\{.*} 1234");
  }

  @Test
  void aRehearsalCanKeepWhatItsPreparationHasLoaded() throws Exception {
    requireSandbox();
    take("");
    script("check", "psql service=shop -c 'TABLE sale'");
    script(
        "prepare",
        """
        psql 'service=shop dbname=postgres' -c 'CREATE DATABASE restored TEMPLATE template0 LOCALE "C"'
        pg_restore --dbname=service=shop /rehearsal/backup/shop.dump
        """);
    Files.writeString(
        directory.resolve("more.json"), "{\"databases\": {\"shop\": {\"unchecked\": true}}}");
    assertThat(shell("PREPARE=prepare RESTORE_CONFIG=more.json " + REHEARSE))
        .contains("loaded by hand", "4711");
  }

  @Test
  void aBackupComesBackFromRestic() throws Exception {
    Prerequisite.program("restic", "restic");
    take("");
    shell("echo secret >password; restic init; copy-off-site backups");
    shell("echo x >>$(echo backups/*)/shop.dump/toc.dat; ! copy-off-site backups");
    configure(server.url("copy", PostgresCluster.SUPERUSER), "");
    shell(
        "rm -r backups; restic restore latest --target fetched; cutline-backup restore fetched --config config.json");
    assertThat(shell("psql -c 'TABLE sale' " + server.url("copy", PostgresCluster.SUPERUSER)))
        .contains("4711");
  }

  @Test
  void incompleteBackupsPushOutOnlyEachOther() throws Exception {
    Prerequisite.program("restic", "restic");
    server.execute("CREATE EXTENSION hstore");
    take("");
    String complete = shell("ls backups").strip();
    shell("echo secret >password; restic init; copy-off-site backups");

    server.execute("ALTER EXTENSION hstore ADD TABLE sale");
    for (int i = 0; i < 2; i++) {
      shell("! cutline-backup take --config config.json --to backups --keep 1");
      shell("copy-off-site backups");
    }
    assertThat(shell("ls backups").lines()).hasSize(2).contains(complete);
    assertThat(shell("restic snapshots")).contains(complete, "\n2 snapshots");
  }

  @Test
  void aBackupFromTheFutureHidesNoLaterOne() throws Exception {
    requireSandbox();
    Prerequisite.program("restic", "restic");
    take("");
    String future = "backups/29990101T000000.000Z";
    shell(
        """
        mv backups/* %1$s
        sed -i 's/"id":"[^"]*"/"id":"29990101T000000.000Z"/' %1$s/manifest.json
        echo secret >password; restic init
        restic backup --tag "cutline:$(realpath backups)" --time '2099-01-01 00:00:00' %1$s
        """
            .formatted(future));
    assertThat(shell("! copy-off-site backups")).contains("only misdated ones");
    server.execute("UPDATE sale SET id = 42");
    assertThat(take("")).contains(future + " has a later date than the new backup");
    assertThat(directory.resolve(future).resolve("misdated.txt")).exists();
    assertThat(shell("cutline-backup list backups"))
        .containsSubsequence("min old)", future + " (misdated");

    // The script can't tell which clock was wrong, so a ready command could delete the good copies.
    String failure = shell("! copy-off-site backups");
    assertThat(failure)
        .containsPattern(" at [-0-9]{10} [:0-9]{8} UTC by this machine's clock")
        .doesNotContain("forget");
    shell("restic forget " + failure.replaceFirst("(?s).* (\\w+) 2099-01-01 00:00:00 UTC.*", "$1"));
    shell("copy-off-site backups; restic restore latest --target fetched");
    assertThat(shell("pg_restore --file=- fetched/shop.dump")).contains("\n42\n");
    script("check", "test $(psql -At service=shop -c 'TABLE sale') = 42");
    shell(REHEARSE);
  }

  @Test
  void onlyANewLossRaisesAnAlert() throws Exception {
    Prerequisite.program("promtool", "prometheus");
    shell("promtool test rules '%s'".formatted(PROJECT.resolve("backup/cli/src/test/alerts.yml")));
  }

  private static void requireSandbox() {
    Prerequisite.program("bwrap", "bubblewrap");
    Prerequisite.program("jq", "jq");
  }

  private String take(String more) throws Exception {
    configure(server.url("postgres", PostgresCluster.BACKUP), more);
    return shell("cutline-backup take --config config.json --to backups");
  }

  private void configure(String url, String more) throws Exception {
    String json = "{'databases': {'shop': {'url': '%s'}}%s}".formatted(url, more);
    Files.writeString(directory.resolve("config.json"), json.replace('\'', '"'));
  }

  private void script(String name, String text) throws Exception {
    assertThat(
            Files.writeString(directory.resolve(name), "#!/bin/sh\n" + text)
                .toFile()
                .setExecutable(true))
        .isTrue();
  }

  private String shell(String commands) throws Exception {
    String setup =
        """
        export PATH="$1:$2:$PATH" KAFKA_HOME="$PWD/kafka"
        export CUTLINE_KEY=key TMPDIR="$PWD" XDG_CACHE_HOME="$PWD/cache"
        export RESTIC_REPOSITORY=elsewhere RESTIC_PASSWORD_FILE=password
        """;
    List<String> command =
        List.of(
            "sh",
            "-ec",
            setup + commands,
            "sh",
            NIGHTLY.toString(),
            Result.LAUNCHER.resolveSibling("").toString());
    Process process = PostgresCluster.program(command).directory(directory.toFile()).start();
    String output = process.inputReader(UTF_8).readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
