package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.VoidDeserializer;

/** Checks the consumer groups before a restore, and sets their positions. */
record TargetGroups(RestoreJob job, Kafka kafka) {

  void requireSettled() throws BackupException {
    String missing =
        job.manifest().unsettledGroups().stream()
            .filter(group -> !job.target().groups().containsKey(group))
            .map("\"%s\": {\"auto.offset.reset\": \"earliest\"}"::formatted)
            .collect(Collectors.joining(", "));
    if (!missing.isEmpty()) {
      throw BackupException.refused(
          "the backup has groups without a valid offset: say where they start, by adding \"groups\": {%s} beside \"kafka\". Write \"latest\" only for a group that should skip the restored records"
              .formatted(missing));
    }
  }

  void requireUnused() throws BackupException, InterruptedException {
    Set<String> own = job.manifest().groups();
    for (ConsumerGroup group :
        ConsumerGroup.discover(
            kafka,
            name -> own.contains(name) || !job.target().exclude().groups().contains(name),
            job.target().exclude().hiddenGroups())) {
      if (own.contains(group.name()) && group.hasMembers()) {
        throw BackupException.refused(
            "group %s has members: stop the application, and give Kafka up to a minute to notice"
                .formatted(group.name()));
      }
      for (String topic : group.topics()) {
        Manifest.Topic known = job.manifest().topics().get(topic);
        if (known != null && !known.groups().contains(group.name())) {
          throw BackupException.refused(
              "group %s reads topic %s, but isn't in the backup, so it could skip or repeat records: delete the group. Only if it keeps nothing in these databases, you may list it in \"exclude\": {\"groups\": [...]}"
                  .formatted(group.name(), topic));
        }
      }
    }
  }

  /** Kafka checks the ACLs for a commit before it notices that the partition doesn't exist. */
  void checkPrivileges() throws BackupException, InterruptedException {
    for (var topic : job.manifest().topics().entrySet()) {
      var nowhere =
          Map.of(new TopicPartition(topic.getKey(), Integer.MAX_VALUE), new OffsetAndMetadata(0));
      for (String group : topic.getValue().groups()) {
        try {
          kafka.get(
              kafka.admin().alterConsumerGroupOffsets(group, nowhere).all(),
              "Read on group %s and on topic %s".formatted(group, topic.getKey()));
        } catch (BackupException e) {
          Kafka.requireUnknownPartition(e);
        }
      }
    }
  }

  /** Commits in a transaction, so that a fenced run can't overwrite a later run's positions. */
  void commit(KafkaProducer<?, ?> producer, Map<String, Map<TopicPartition, Long>> positions)
      throws BackupException, InterruptedException {
    Map<String, List<TopicPartition>> subscriptions = new HashMap<>();
    Map<String, Map<TopicPartition, Kafka.Commit>> commits = new HashMap<>();
    producer.beginTransaction();
    positions.forEach((group, own) -> {
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      own.forEach((partition, offset) -> {
        String metadata = savedMetadata(group, partition);
        offsets.put(partition, new OffsetAndMetadata(offset, metadata));
        commits
            .computeIfAbsent(group, _ -> new HashMap<>())
            .put(partition, new Kafka.Commit(offset, metadata));
      });
      var settings = kafka.settings(Map.of("group.id", group, "enable.auto.commit", false));
      try (var member =
          new KafkaConsumer<>(settings, new VoidDeserializer(), new VoidDeserializer())) {
        producer.sendOffsetsToTransaction(offsets, member.groupMetadata());
      }
      subscriptions.put(group, List.copyOf(own.keySet()));
    });
    producer.commitTransaction();
    Kafka.await(
        "a consumer has changed the restored offsets: stop the application, and restore again",
        () -> kafka.stableOffsets(subscriptions).equals(commits) ? commits : null);
  }

  /** A topic without saved records may have more partitions than the backup knows. */
  private String savedMetadata(String group, TopicPartition partition) {
    var saved = requireNonNull(job.manifest().topics().get(partition.topic())).partitions();
    return partition.partition() < saved.size()
        ? saved.get(partition.partition()).metadata().getOrDefault(group, "")
        : "";
  }
}
