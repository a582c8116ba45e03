package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.cut.Cut;
import cutline.backup.cut.Preflight;
import cutline.backup.files.BackupFiles;
import cutline.backup.files.Spool;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.RecordFile;
import cutline.backup.kafka.SavedRecord;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dcutline.restores} sets the number of backups of the busy topic. */
@Tag("long")
class CompactedTopicIT {

  private static final int KEYS = 50;

  private Fixture app;

  @BeforeEach
  void create() throws Exception {
    Fixture.requireClientPrograms();
    app = new Fixture();
    Map<String, String> settings = new HashMap<>();
    settings.put("cleanup.policy", "compact");
    settings.put("segment.ms", "100");
    settings.put("min.cleanable.dirty.ratio", "0");
    settings.put("delete.retention.ms", "100");
    app.createTopic(app.name, 1, settings);
  }

  /** The record at each offset is known in advance. Every seventh is a tombstone. */
  private ProducerRecord<String, String> record(long offset) {
    return new ProducerRecord<>(
        app.name, "key " + offset % KEYS, offset % 7 == 0 ? null : "value " + offset);
  }

  private long oldestOffset() throws Exception {
    return Fixture.records("reader", app.name, 0).stream()
        .mapToLong(ConsumerRecord::offset)
        .min()
        .orElse(0);
  }

  @Test
  void eachKeyHasItsValueAtTheCutDespiteAHundredWritesASecond() throws Exception {
    List<Backup> backups = new ArrayList<>();
    AtomicLong next = new AtomicLong();
    try (var producer = Fixture.producer(Map.of("linger.ms", 0));
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> {
                var _ = producer.send(record(next.getAndIncrement()));
              },
              0,
              10,
              TimeUnit.MILLISECONDS);
      Fixture.until(() -> oldestOffset() > KEYS);
      for (int i = 0; i < Integer.getInteger("cutline.restores", 1); i++) {
        backups.add(
            app.takeWith(() -> { // Waits until Kafka has none of the cut's records.
              long written = next.get();
              Fixture.until(() -> oldestOffset() >= written);
              return true;
            }));
      }
    }
    assertThat(app.said).noneMatch(sentence -> sentence.startsWith("Starting over"));

    for (Backup backup : backups) {
      long end =
          requireNonNull(backup.manifest().topics().get(app.name)).partitions().getFirst().end();
      Map<String, String> expected = new TreeMap<>();
      for (long offset = 0; offset < end; offset++) {
        var record = record(offset);
        expected.compute(record.key(), (_, _) -> record.value());
      }
      assertThat(restoredValues(backup)).isNotEmpty().isEqualTo(expected);
    }
  }

  @Test
  void aKeyStaysDeletedIfItsTombstoneIsRemovedBeforeItIsCopied() throws Exception {
    List<String> keys;
    try (var producer = Fixture.producer(Map.of());
        Kafka kafka = new Kafka(app.source())) {
      producer.send(new ProducerRecord<>(app.name, "deleted", "value")).get();
      BackupFiles files = new BackupFiles(Files.createDirectories(app.directory));
      try (Cut cut =
          new Cut(Preflight.of(app.source(), kafka, BackupMethod.DUMP), kafka, Spool.in(files))) {
        producer.send(new ProducerRecord<>(app.name, "deleted", null)).get();
        Fixture.until(() -> {
          producer.send(new ProducerRecord<>(app.name, "kept", "value")).get();
          return oldestOffset() > 1;
        });
        cut.find(Fixture.TIMEOUT);
        cut.saveRecords();
      }
      keys = keys(files.file(Manifest.RECORDS_FILE));
    }
    assertThat(keys).containsOnly("kept");
  }

  @Test
  void aRepeatedRestoreReplacesKeysThatHaveExpired() throws Exception {
    Fixture.deleteTopics(app.name);
    app.createTopic(app.name, 1, Map.of("cleanup.policy", "compact,delete"));
    try (var producer = Fixture.producer(Map.of())) {
      producer.send(record(1)).get();
      producer.send(record(2)).get();
    }
    Backup backup = app.take();
    Fixture.deleteTopics(app.name);
    app.restoreAlmost(backup);
    Fixture.admin()
        .deleteRecords(Map.of(new TopicPartition(app.name, 0), RecordsToDelete.beforeOffset(1)))
        .all()
        .get();
    app.restore(backup);
    assertThat(Fixture.unread("reader", app.name)).endsWith("value 1", "value 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "compact", "delete"})
  void aRecordWithoutAKeyIsRestoredWithCompactionOff(String target) throws Exception {
    Fixture.deleteTopics(app.name);
    app.createTopic(app.name, 1, Map.of());
    Fixture.send(app.name, "no key");
    var compact =
        new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, app.name);
    Fixture.admin().incrementalAlterConfigs(Map.of(topic, List.of(compact))).all().get();
    try (Kafka kafka = new Kafka(app.source())) {
      Fixture.until(() -> kafka.config(app.name).get("cleanup.policy").value().equals("compact"));
      Backup backup = app.take();
      Fixture.deleteTopics(app.name);
      if (!target.equals("missing")) {
        app.createTopic(app.name, 1, Map.of("cleanup.policy", target));
      }
      for (int run = 0; run < 2; run++) {
        app.said.clear();
        app.restoreAlmost(backup);
        assertThat(Fixture.unread("reader", app.name)).containsExactly("no key");
        assertThat(app.said).anyMatch(sentence -> sentence.contains("set cleanup.policy=compact"));
        assertThat(kafka.config(app.name).get("retention.ms").value()).isEqualTo("-1");
      }
    }
  }

  private static List<String> keys(Path file) throws IOException {
    List<String> keys = new ArrayList<>();
    try (RecordFile records = new RecordFile(file)) {
      for (SavedRecord record = records.next(); record != null; record = records.next()) {
        keys.add(new String(record.key(), UTF_8));
      }
    }
    return keys;
  }

  private Map<String, String> restoredValues(Backup backup) throws Exception {
    Fixture.deleteTopics(app.name);
    Fixture.postgres().execute("DROP DATABASE IF EXISTS " + app.copy);
    app.restore(backup);
    Map<String, String> values = new TreeMap<>();
    Fixture.records("reader", app.name, 0)
        .forEach(record -> values.compute(record.key(), (_, _) -> record.value()));
    return values;
  }
}
