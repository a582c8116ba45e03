package cutline.backup;

import static cutline.backup.Fixture.admin;
import static cutline.backup.Fixture.commit;
import static cutline.backup.Fixture.deleteTopics;
import static cutline.backup.Fixture.producer;
import static cutline.backup.Fixture.send;
import static cutline.backup.Fixture.unread;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import cutline.backup.cut.Cut;
import cutline.backup.cut.Preflight;
import cutline.backup.files.BackupFiles;
import cutline.backup.files.Spool;
import cutline.backup.kafka.EndOffsets;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.PartitionReader;
import cutline.backup.kafka.RecordFile;
import cutline.backup.kafka.SavedRecord;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import cutline.servers.KafkaCluster;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for saving and restoring topics and groups, and the cases that are refused. */
@Tag("long")
class KafkaRulesIT {

  private Fixture app;

  /** Names the topic, which has the records a, b and c, and its group, which has finished a. */
  private String name;

  @BeforeEach
  void create() throws Exception {
    Fixture.requireClientPrograms();
    app = new Fixture();
    name = app.name;
    app.createTopic(name, 2, Map.of("segment.ms", "7777777"));
    send(name, "a", "b", "c");
    commit(name, name, 0, 1);
  }

  @AfterEach
  void deleteGroups() throws Exception {
    if (name != null) {
      List<String> groups =
          admin().listGroups().all().get().stream()
              .map(GroupListing::groupId)
              .filter(group -> group.startsWith(name))
              .toList();
      admin().deleteConsumerGroups(groups);
    }
  }

  private Backup takeAndDestroy() throws Exception {
    Backup backup = app.take();
    deleteTopics(name);
    return backup;
  }

  private String setting(String topic, String key) throws Exception {
    try (Kafka kafka = new Kafka(app.source())) {
      return kafka.config(topic).get(key).value();
    }
  }

  @Test
  void eachGroupGetsWhatItHadNotFinished() throws Exception {
    try (var producer = producer(Map.of("transactional.id", name))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, 0, null, "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, 0, null, "d")).get();
      producer.commitTransaction();
    }
    commit(name + "-gap", name, 0, 4);
    commit(name + "-done", name, 0, 6);
    Backup backup =
        app.takeWith(() -> {
          send(name, "after the cut");
          return true;
        });
    deleteTopics(name);
    app.restore(backup);
    assertThat(backup.manifest().inFlight()).isEqualTo(3);
    assertThat(unread(name, name)).containsExactly("b", "c", "d");
    assertThat(unread(name + "-gap", name)).containsExactly("d");
    assertThat(unread(name + "-done", name)).isEmpty();
    assertThat(setting(name, "segment.ms")).isEqualTo("7777777");
  }

  @Test
  void recordsComeBackUnchanged() throws Exception {
    commit(name, name, 1, 0);
    try (var producer = producer(Map.of("compression.type", "zstd", "max.request.size", 6 << 20))) {
      var traced = new ProducerRecord<String, String>(name, 1, "key", null);
      traced.headers().add("trace", new byte[] {0, -1}).add("trace", null);
      producer.send(traced).get();
      producer.send(new ProducerRecord<>(name, 1, null, "x".repeat(5 << 20))).get();
      producer.send(new ProducerRecord<>(name, 1, "", "")).get();
    }
    Callable<List<?>> content =
        () ->
            Fixture.records(name, name, 1).stream()
                .map(each ->
                    Arrays.asList(each.key(), each.value(), each.headers(), each.timestamp()))
                .toList();
    List<?> before = content.call();
    app.restore(takeAndDestroy());
    assertThat(content.call()).hasSize(3).isEqualTo(before);
  }

  @Test
  void theSecondReadingNoticesRecords() throws Exception {
    try (Kafka kafka = new Kafka(app.source())) {
      EndOffsets ends = new EndOffsets(kafka, Kafka.partitions(name, 2));

      ends.read();

      send(name, "d");
      assertThat(ends.readAgain()).hasSize(1);
    }
  }

  @Test
  void anOffsetComesBackWithItsMetadata() throws Exception {
    var partition = new TopicPartition(name, 0);
    admin()
        .alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(1, "batch ü7")))
        .all()
        .get();
    Backup backup = app.take();
    Fixture.deleteTopics(name);
    app.restore(backup);
    assertThat(admin().listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get())
        .containsEntry(partition, new OffsetAndMetadata(0, "batch ü7"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic", "group"})
  void noCutSplitsATransaction(String part) throws Exception {
    try (var producer = producer(Map.of("transactional.id", name));
        var consumer = Fixture.consumer(name)) {
      producer.initTransactions();
      producer.beginTransaction();
      if (part.equals("topic")) {
        producer.send(new ProducerRecord<>(name, 0, null, "d")).get();
      } else {
        producer.sendOffsetsToTransaction(
            Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(2)),
            consumer.groupMetadata());
      }
      app.extra = ", 'timeoutSeconds': 1";
      app.assertRefused("no cut was found", part + " " + name);
      producer.commitTransaction();
    }
    app.extra = "";
    assertThat(app.take().manifest().inFlight()).isEqualTo(part.equals("topic") ? 3 : 1);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          _connect-offsets,  cleanup.policy,                 compact, belong to Kafka Connect
          _risky,            unclean.leader.election.enable, true,    can lose acknowledged records
          _sum-repartition,  cleanup.policy,                 delete,  belong to Kafka Streams
          -sum-changelog,    cleanup.policy,                 compact, be a Kafka Streams application
          -retry-1000,       cleanup.policy,                 delete,  seems to hold failed records
          .DLT,              cleanup.policy,                 delete,  seems to hold failed records
          """)
  void refusesTopicsThatWouldNotComeBack(String suffix, String key, String value, String words)
      throws Exception {
    app.createTopic(name + suffix, 1, Map.of(key, value));
    app.assertRefused(words);
  }

  @Test
  void refusesAGroupThatGetsANewNameAtEachStart() throws Exception {
    commit("anonymous." + UUID.randomUUID(), name, 0, 0);
    app.assertRefused("group anonymous.", "new name at each start");
    app.extra = ", 'exclude': {'groups': ['anonymous[.].*']}";
    assertThat(app.take().manifest().groups()).noneMatch(group -> group.startsWith("anonymous"));
  }

  @Test
  void aTopicThatAGroupReadsIsLeftOutOnlyOnRequest() throws Exception {
    app.createTopic(name + "-news", 1, Map.of());
    commit(name, name + "-news", 0, 0);
    app.assertRefused("group %1$s also reads topic %1$s-news".formatted(name));
    app.extra = ", 'exclude': {'topics': ['.*-news']}";
    assertThat(app.take().manifest().coverage()).contains("left out   topic .*-news");
  }

  @Test
  void savesRetryTopicsWithTheirGroupsAndDeadLettersWhole() throws Exception {
    for (String topic : List.of(name + "_retry", name + "_dlt")) {
      app.createTopic(topic, 1, Map.of());
      send(topic, "x", "y");
    }
    commit(name + "_retry", name + "_retry", 0, 1);
    app.restore(takeAndDestroy());
    assertThat(unread(name + "_retry", name + "_retry")).containsExactly("y");
    assertThat(unread("operator", name + "_dlt")).containsExactly("x", "y");
  }

  @ParameterizedTest
  @CsvSource({"_log, -1", "_pay.DLT, 604800000", "_dead-letters, 604800000", "_payDlq, 604800000"})
  void historyIsSavedWholeUnlessTheUserOptsOut(String suffix, String retention) throws Exception {
    String topic = name + suffix;
    app.createTopic(topic, 1, Map.of("retention.ms", retention));
    send(topic, "x", "y", "z");
    commit(name, topic, 0, 2);
    app.extra = ", 'queueTopics': ['%s']".formatted(topic);
    String extent = "1 unfinished record (about 2 finished ones left out)";
    assertThat(Check.of(app.source(), BackupMethod.DUMP).findings())
        .anyMatch(line -> line.contains(topic) && line.endsWith(extent));
    assertThat(app.take().manifest().coverage())
        .contains("topic      %s: %s".formatted(topic, extent));

    app.extra = "";
    app.restore(takeAndDestroy());
    assertThat(unread("newcomer", topic)).containsExactly("x", "y", "z");
    assertThat(unread(name, topic)).containsExactly("z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dlq-%s", "error.%s.billing"})
  void noticesUnlistedDeadLettersWithAPrefix(String pattern) throws Exception {
    app.createTopic(pattern.formatted(name), 1, Map.of());
    app.assertRefused("seems to hold failed records of " + name);
  }

  @Test
  void onlyATopicsFullNameOverrulesAGuess() throws Exception {
    String topic = name + "_price-changelog";
    app.createTopic(topic, 1, Map.of());
    app.extra = ", 'wholeTopics': ['.*']";
    app.assertRefused("add its full name");
    app.extra = ", 'wholeTopics': ['%s']".formatted(topic);
    assertThat(app.take().manifest().topics()).containsKey(topic);
  }

  @Test
  void namesTheSettingsOfATopicThatTheTargetRejects() throws Exception {
    Backup backup = takeAndDestroy();
    Path manifest = backup.directory().resolve(Manifest.FILE);
    Files.writeString(manifest, Files.readString(manifest).replace("segment.ms", "vendor.ms"));
    Configuration target = app.target();
    assertThatThrownBy(() -> backup.restore(target, Trust.UNSIGNED, _ -> {}))
        .hasMessageContainingAll(
            "create topic " + name, "vendor.ms=7777777", "create it yourself, with 2 partitions");
    app.createTopic(name, 2, Map.of());
    backup.restore(target, Trust.UNSIGNED, _ -> {});
    assertThat(unread(name, name)).containsExactly("b", "c");
  }

  @Test
  void warnsAboutAClusterThatCouldNotTakeARestore() throws Exception {
    try (KafkaCluster small = new KafkaCluster(1, "transaction.state.log.replication.factor=3");
        Admin admin = Admin.create(Map.of("bootstrap.servers", small.address()))) {
      admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
      Configuration source =
          Configuration.parse(
              Fixture.json(
                  Map.of("shop", Fixture.postgres().url(name, PostgresCluster.BACKUP)),
                  ", 'kafka': {'bootstrap.servers': '%s'}, 'topics': ['%s']"
                      .formatted(small.address(), name)));
      Fixture.until(() -> admin.listTopics().names().get().contains(name));
      assertThat(Check.of(source, BackupMethod.DUMP).findings())
          .anyMatch(
              line -> line.contains("1 broker and transaction.state.log.replication.factor=3"));
    }
  }

  @Test
  void restoredRecordsAreCompressed() throws Exception {
    send(name, "x".repeat(500_000));
    app.restore(takeAndDestroy());
    var disks = requireNonNull(admin().describeLogDirs(List.of(0)).allDescriptions().get().get(0));
    var replica = disks.values().iterator().next().replicaInfos().get(new TopicPartition(name, 0));
    assertThat(requireNonNull(replica).size()).isLessThan(50_000);
  }

  @Test
  void aRestoreAsksWhereGroupsWithoutOffsetsStart() throws Exception {
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>(name, 1, null, "skipped")).get();
    }
    Backup backup;
    try (var member = Fixture.consumer(name + "-new")) {
      member.subscribe(List.of(name));
      Fixture.until(() -> !member.poll(Duration.ofMillis(50)).isEmpty());
      assertThat(Check.of(app.source(), BackupMethod.DUMP).findings())
          .anyMatch(line -> line.contains("no valid offset for " + name));
      backup = app.take();
    }
    assertThat(backup.manifest().coverage())
        .anyMatch(line -> line.startsWith("no offset  %1$s, %1$s-new".formatted(name)));
    deleteTopics(name);
    app.assertRestoreRefused(backup, name + "-new", "auto.offset.reset");
    assertThat(admin().listTopics().names().get()).doesNotContain(name);

    app.extra =
        ", 'groups': {'%1$s-new': {'auto.offset.reset': 'earliest'}, '%1$s': {'auto.offset.reset': 'latest'}}"
            .formatted(name);
    app.restore(backup);
    assertThat(unread(name + "-new", name)).containsExactly("a", "b", "c");
    assertThat(unread(name, name)).containsExactly("b", "c");
    assertThat(Fixture.records(name, name, 1)).isEmpty();
  }

  @Test
  void aGroupThatKafkaDoesNotKnowCanBeDeclared() throws Exception {
    app.extra = ", 'groups': {'unknown': {'auto.offset.reset': 'earliest'}}";
    app.assertRefused("group unknown reads");

    app.extra =
        ", 'groups': {'%1$s-new': {'auto.offset.reset': 'earliest', 'topics': ['%1$s']}, '%1$s-late': {'auto.offset.reset': 'latest', 'topics': ['%1$s']}}"
            .formatted(name);
    app.restore(takeAndDestroy());
    assertThat(unread(name + "-new", name)).containsExactly("a", "b", "c");
    assertThat(unread(name + "-late", name)).isEmpty();
    assertThat(unread(name, name)).containsExactly("b", "c");
  }

  @Test
  void aGroupThatHasLostRecordsIsNamed() throws Exception {
    app.extra = ", 'wholeTopics': ['%s']".formatted(name);
    Backup older = app.take();
    Backup backup = app.takeWith(() -> expireBefore(name, 2));
    assertThat(app.said).anyMatch(sentence -> sentence.contains("expired before they were read"));
    String loss =
        "records of topic %1$s expired before group %1$s read them (offsets 1 to 1 in partition 0)"
            .formatted(name);
    assertThat(backup.manifest().coverage()).contains("lost       " + loss);
    assertThat(Check.of(app.source(), BackupMethod.DUMP).findings())
        .contains("warning: " + loss)
        .anyMatch(finding -> finding.contains("would save the whole topic, at most 1 record"));
    assertThat(backup.keep(1)).isEmpty();
    assertThat(Backup.list(app.directory)).containsExactly(backup, older);

    expireBefore(name, 3);
    commit(name, name, 0, 2); // For a running group, the last offset would be a marker's.
    assertThat(app.take().manifest().losses()).hasSize(1);
    try (var member = Fixture.consumer(name)) {
      member.subscribe(List.of(name));
      Fixture.until(
          () -> member.poll(Duration.ofMillis(50)).isEmpty() && !member.assignment().isEmpty());
      assertThat(app.take().manifest().json()).doesNotContain("lost");
    }

    deleteTopics(name);
    app.assertRestoreRefused(backup, name, "auto.offset.reset");
    app.extra = ", 'groups': {'%s': {'auto.offset.reset': 'earliest'}}".formatted(name);
    app.restore(backup);
    assertThat(unread(name, name)).containsExactly("c");
  }

  @Test
  void namesAnAdvertisedAddressThatDoesNotAnswer() throws Exception {
    String advertised = "127.0.0.1:" + Ports.free();
    try (var cluster = new KafkaCluster(1, "advertised.listeners=PLAINTEXT://" + advertised);
        Kafka kafka =
            new Kafka(
                Configuration.parse(
                    """
                    {"databases": {"any": {"url": "postgresql://h/d"}}, "kafka": {"bootstrap.servers": "%s",
                     "request.timeout.ms": "500", "default.api.timeout.ms": "500"}}
                    """
                        .formatted(cluster.address())))) {
      Fixture.until(() -> catchThrowable(kafka::topicNames).toString().contains(advertised));
    }
  }

  @Test
  void finishedRecordsMayExpireDuringTheCopy() throws Exception {
    app.extra = ", 'wholeTopics': ['%s']".formatted(name);
    Backup backup = app.takeWith(() -> expireBefore(name, 1));
    assertThat(backup.manifest().coverage())
        .anyMatch(
            line -> line.endsWith("2 records (about 1 finished one expired during the copy)"));
    deleteTopics(name);
    app.restore(backup);
    assertThat(unread(name, name)).containsExactly("b", "c");
  }

  @ParameterizedTest
  @CsvSource({"2, false, c", "3, true, ''"})
  void recordsThatOnlyAGroupWithALossNeedsMayExpireDuringTheCopy(
      int start, boolean isRepeated, String left) throws Exception {
    String old = name + "-old";
    commit(old, name, 0, 0);
    commit(name, name, 0, 2);
    expireBefore(name, 1);
    Backup backup = app.takeWith(() -> expireBefore(name, start));
    assertThat(app.said.stream().anyMatch(line -> line.contains("expired before they were read")))
        .isEqualTo(isRepeated);
    assertThat(backup.manifest().losses())
        .anyMatch(
            line -> line.contains("%s read them (offsets 0 to %d ".formatted(old, start - 1)));
    assertThat(backup.manifest().coverage()).noneMatch(line -> line.contains("finished one"));
    deleteTopics(name);
    app.extra =
        ", 'groups': {'%s': {'auto.offset.reset': 'earliest'}, '%s': {'auto.offset.reset': 'earliest'}}"
            .formatted(name, old);
    app.restore(backup);
    assertThat(String.join("", unread(name, name))).isEqualTo(left);
    assertThat(String.join("", unread(old, name))).isEqualTo(left);
  }

  @Test
  void recordsThatExpireHalfwayLeaveNoHole(@TempDir Path directory) throws Exception {
    String large = "x".repeat(900_000); // One fetch has room for only one of these.
    send(name, large, large, large, large, "kept");
    try (Kafka kafka = new Kafka(app.source());
        PartitionReader reader = new PartitionReader(kafka)) {
      reader.open(new TopicPartition(name, 0), 0, 8);
      assertThat(reader.next()).isNotNull();
      expireBefore(name, 7);
      assertThat(RecordFile.append(reader, 7, Spool.in(new BackupFiles(directory)), "copy"))
          .isOne();
    }
    try (RecordFile copy = new RecordFile(directory.resolve("copy"))) {
      assertThat(requireNonNull(copy.next()).offset()).isEqualTo(7);
    }
  }

  @Test
  void aCompactedTopicMayExpireBeforeTheCut() throws Exception {
    String topic = name + "_state";
    app.createTopic(topic, 1, Map.of("cleanup.policy", "compact,delete"));
    put(topic, "1", "expired");
    put(topic, "2", "kept");
    commit(name, topic, 0, 1);
    try (Kafka kafka = new Kafka(app.source())) {
      Preflight preflight = Preflight.of(app.source(), kafka, BackupMethod.DUMP).orThrow();
      expireBefore(topic, 1);
      try (Cut cut = new Cut(preflight, kafka, Spool.NOWHERE)) {
        cut.find(Fixture.TIMEOUT);
        assertThat(requireNonNull(cut.topics().get(topic)).partitions())
            .containsExactly(
                new Manifest.Partition(1, 1, 2, Map.of(name, 1L), List.of(), Map.of(), Map.of()));
      }
    }
  }

  private static Object expireBefore(String topic, long offset) throws Exception {
    return admin()
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
        .all()
        .get();
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic", "partitions", "group"})
  void startsOverIfSomethingIsNew(String what) throws Exception {
    app.takeWith(() -> {
      switch (what) {
        case "group" -> commit(name + "-new", name, 0, 0);
        case "partitions" -> {
          admin().createPartitions(Map.of(name, NewPartitions.increaseTo(3))).all().get();
          Fixture.until(() ->
              requireNonNull(admin().describeTopics(List.of(name)).allTopicNames().get().get(name))
                      .partitions()
                      .size()
                  == 3);
        }
        default -> {
          deleteTopics(name);
          app.createTopic(name, 2, Map.of());
          send(name, "x", "y", "z");
        }
      }
      return true;
    });
    assertThat(app.said)
        .anyMatch(sentence -> sentence.startsWith("Starting over") && sentence.contains(what));
  }

  @ParameterizedTest(name = "the topic exists: {0}")
  @ValueSource(booleans = {false, true})
  void liftsLimitsForOldRecords(boolean exists) throws Exception {
    Map<String, String> limits =
        Map.of("retention.ms", "3600000", "message.timestamp.before.max.ms", "3600000");
    String topic = name + "_old";
    app.extra = ", 'queueTopics': ['.*_old']";
    app.createTopic(topic, 1, exists ? Map.of("retention.ms", "-1") : limits);
    try (var producer = producer(Map.of())) {
      producer
          .send(
              new ProducerRecord<>(topic, 0, exists ? 1 : System.currentTimeMillis(), "key", "old"))
          .get();
    }
    Backup backup = takeAndDestroy();
    if (exists) {
      app.createTopic(topic, 1, limits);
    }
    app.restore(backup);
    assertThat(unread("operator", topic)).containsExactly("old");
    assertThat(setting(topic, "retention.ms")).isEqualTo("-1");
    assertThat(setting(name, "retention.ms")).isEqualTo("604800000");
    assertThat(app.said).anyMatch(sentence -> sentence.contains("retention.ms=3600000 again"));
  }

  @Test
  void neverDeletesRecordsThatItDidNotWrite() throws Exception {
    commit(name, name, 0, 0); // The surviving topic has exactly the backup's records.
    Backup backup = app.take();
    app.assertRestoreRefused(backup, "is not empty", "save it");
    deleteTopics(name);
    app.restoreAlmost(backup);
    send(name, "later");
    assertThatThrownBy(() -> app.restore(backup))
        .hasMessageContaining("topic %s is not empty", name);
    assertThat(unread(name, name)).containsExactly("a", "b", "c", "later");
  }

  @Test
  void aCompletedRestoreNeverRollsBackOnlyKafka() throws Exception {
    Backup backup = takeAndDestroy();
    app.restore(backup);
    deleteTopics(name);
    assertThatThrownBy(() -> app.restore(backup))
        .hasMessageContainingAll("was completed", "To start over");
    assertThat(admin().listTopics().names().get()).doesNotContain(name);
    Fixture.postgres().execute("DROP DATABASE " + app.copy);
    app.restore(backup);
    assertThat(unread(name, name)).containsExactly("b", "c");
  }

  @Test
  void refusesTargetsThatAreUnfitOrInUse() throws Exception {
    Backup backup = takeAndDestroy();
    app.createTopic(name, 1, Map.of());
    app.assertRestoreRefused(backup, "has 1 partition");
    deleteTopics(name);
    app.createTopic(name, 2, Map.of());
    try (var member = Fixture.consumer(name)) {
      member.subscribe(List.of(name));
      Fixture.until(
          () -> member.poll(Duration.ofMillis(50)).isEmpty() && !member.assignment().isEmpty());
      app.assertRestoreRefused(backup, "has members");
    }
    commit(name + "-foreign", name, 0, 0);
    app.assertRestoreRefused(backup, name + "-foreign", "isn't in the backup");
  }

  @Test
  void aRepeatedRestoreFencesAFrozenOneAndStartsOver() throws Exception {
    List<String> expected = new ArrayList<>(List.of("b", "c"));
    try (var producer = producer(Map.of())) {
      for (int i = 0; i < 50_000; i++) {
        expected.add("record " + i);
        var _ = producer.send(new ProducerRecord<>(name, 0, null, expected.getLast()));
      }
    }
    Backup backup = takeAndDestroy();
    String target = app.json(app.copy, PostgresCluster.SUPERUSER, "restorer");
    try (Child frozen = Child.start("restore-almost", target, backup.directory());
        Kafka kafka = new Kafka(app.source())) {
      assertThat(frozen.readUntil("Restored and analyzed")).startsWith("Restored");
      Fixture.until(() -> !kafka.highWatermarks(Kafka.partitions(name, 1)).containsValue(0L));
      frozen.signal("STOP");
      app.restoreAlmost(backup);
      frozen.signal("CONT");
      assertThat(frozen.process().waitFor()).isIn(0, 2);
    }
    assertThat(unread("from-the-beginning", name)).isEqualTo(expected);
    app.restore(backup);
    assertThat(unread(name, name)).isEqualTo(expected);
    assertThat(app.sqlInCopy("TABLE sale")).containsExactly("1");
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          reader,   CLUSTER,          kafka-cluster,      DESCRIBE,         Describe on the cluster
          reader,   GROUP,            %s,                 DESCRIBE,         Describe on group %s
          reader,   TOPIC,            %s,                 READ,             '%s'
          reader,   TOPIC,            %s,                 DESCRIBE_CONFIGS, DescribeConfigs on topic %s
          restorer, TOPIC,            %s,                 CREATE,           Create on topic %s
          restorer, TOPIC,            %s,                 WRITE,            Write on topic %s
          restorer, GROUP,            %s,                 READ,             Read on group %s
          restorer, TRANSACTIONAL_ID, cutline-restore-%s, WRITE,            Write on transactional id cutline-restore-%s
          """)
  void namesAMissingAcl(
      String user, ResourceType type, String resource, String operation, String words)
      throws Exception {
    try (var _ =
        Fixture.acl(user, type, resource.formatted(name), operation, AclPermissionType.DENY)) {
      if (user.equals("reader")) {
        app.assertRefused("needs the ACL", words.formatted(name));
      } else {
        app.assertRestoreRefused(takeAndDestroy(), "needs the ACL", words.formatted(name));
      }
    }
  }

  private static void put(String topic, String key, @Nullable String value) throws Exception {
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>(topic, key, value)).get();
    }
  }

  @Test
  void aTopicThatIsStateComesBackWholeWithItsTombstones() throws Exception {
    String schemas = name + "_schemas";
    app.createTopic(
        schemas,
        1,
        Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
    put(schemas, "1", "first");
    put(schemas, "2", "dropped");
    put(schemas, "2", null);
    commit(name, schemas, 0, 3);
    app.extra = ", 'wholeTopics': ['%s']".formatted(name);
    put(schemas, "3", "late");
    Backup backup = app.take();
    deleteTopics(name);
    app.createTopic(name, 2, Map.of("retention.ms", "1000"));
    app.assertRestoreRefused(backup, "set retention.ms=604800000");
    deleteTopics(name);
    // An interrupted run has appended the first record, which Kafka can't delete.
    app.createTopic(schemas, 1, Map.of("cleanup.policy", "compact"));
    try (RecordFile file = new RecordFile(backup.directory().resolve(Manifest.RECORDS_FILE));
        var producer = producer(Map.of())) {
      SavedRecord first =
          Stream.generate(() -> requireNonNull(file.next()))
              .filter(each -> each.topic().equals(schemas))
              .findFirst()
              .orElseThrow();
      producer.send(new ProducerRecord<>(schemas, 0, first.timestamp(), "1", "first")).get();
    }
    for (int run = 0; run < 2; run++) {
      app.restoreAlmost(backup);
      assertThat(unread("registry", schemas))
          .filteredOn(value -> !"dropped".equals(value))
          .endsWith("first", null, "late");
      assertThat(unread(name, schemas)).containsExactly("late");
    }
    assertThat(unread("registry", name)).containsExactly("a", "b", "c");

    put(schemas, "1", "foreign");
    assertThatThrownBy(() -> app.restore(backup)).hasMessageContaining("is not empty");
  }

  @Test
  void addedPartitionsKeepTheirRecords() throws Exception {
    admin().createPartitions(Map.of(name, NewPartitions.increaseTo(3))).all().get();
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>(name, 2, "key", "added")).get();
    }
    app.extra = ", 'groups': {'%s': {'auto.offset.reset': 'earliest'}}".formatted(name);
    Backup backup = takeAndDestroy();
    app.createTopic(name, 4, Map.of());
    app.assertRestoreRefused(backup, "more partitions", "could overtake", "with 3");
    deleteTopics(name);
    app.restore(backup);
    assertThat(unread(name, name)).containsExactly("b", "c");
    assertThat(Fixture.records(name, name, 2))
        .extracting(ConsumerRecord::value)
        .containsExactly("added");
    assertThat(admin().listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get())
        .hasSize(3);
  }

  @Test
  void aTopicWithoutSavedRecordsMayHaveMorePartitions() throws Exception {
    commit(name, name, 0, 3);
    Backup backup = takeAndDestroy();
    app.createTopic(name, 4, Map.of());
    app.restore(backup);
    assertThat(admin().listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get())
        .hasSize(4);
  }

  @ParameterizedTest
  @CsvSource({"topics, *, .*, 1", "topics, -e*, -e.*, 0", "wholeTopics, *, .*, 2"})
  void aShellsWildcardFailsAfterTheRestIsSaved(String key, String written, String meant, int saved)
      throws Exception {
    app.createTopic(name + "-eu", 1, Map.of());
    String topics = key.equals("topics") ? "" : ", 'topics': ['%s.*']".formatted(name);
    String keys = ", %s, '%s': ['%s']".formatted(Fixture.kafkaJson("reader"), key, name + written);
    var urls = Map.of("shop", Fixture.postgres().url(name, PostgresCluster.BACKUP));
    Configuration source = Configuration.parse(Fixture.json(urls, keys + topics));
    String advice = "doesn't match %s-eu: write \"%s\"".formatted(name, name + meant);
    assertThat(Check.of(source, BackupMethod.DUMP).failures())
        .singleElement()
        .asString()
        .contains(advice);
    assertThatThrownBy(() -> Backup.take(source, app.directory, BackupMethod.DUMP, _ -> {}))
        .hasMessageContaining(advice);
    assertThat(Backup.list(app.directory).getFirst().verify(Trust.SIGNED).topics()).hasSize(saved);
    assertThat(Backup.list(app.directory).getFirst().manifest().excluded())
        .anyMatch(each -> each.contains(name + "-eu"));
    assertThat(Backup.list(app.directory).getFirst().manifest().isComplete()).isFalse();
  }

  @Test
  void anAbandonedGroupCanBeLeftOut() throws Exception {
    commit(name + "-old", name, 0, 0);
    expireBefore(name, 1);
    assertThat(app.take().manifest().losses()).hasSize(1);
    app.extra = ", 'exclude': {'groups': ['.*-old']}";
    Manifest without = app.take().manifest();
    assertThat(without.groups()).containsExactly(name);
    assertThat(without.losses()).isEmpty();
  }

  @Test
  void restoresManyRecordsIntoATopicWithASmallLimit() throws Exception {
    try (var producer = producer(Map.of())) {
      for (int i = 0; i < 40_000; i++) {
        var _ = producer.send(new ProducerRecord<>(name, 0, null, "record " + i));
      }
    }
    Backup backup = takeAndDestroy();
    app.createTopic(name, 2, Map.of("max.message.bytes", "1000"));
    app.restore(backup);
    assertThat(unread(name, name)).hasSize(40_002);
  }
}
