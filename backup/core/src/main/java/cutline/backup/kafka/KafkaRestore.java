package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Manifest;
import cutline.backup.text.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Restores topics, records and the groups' positions.
 *
 * <p>Every run fences earlier runs. It recognizes their work by its content, and refuses anything
 * else. It keeps the partitions that they have completed. In the others, it deletes what they have
 * appended, and starts over.
 *
 * <p>Kafka can't delete from a compacted topic. There, a run appends after the earlier ones, which
 * leaves each key with the same value.
 */
public final class KafkaRestore implements AutoCloseable {

  /** Far below the minute after which Kafka aborts a transaction. */
  private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(5);

  private static final int MIN_BUFFER_SIZE = 4 << 20;

  private final RestoreJob job;
  private final Kafka kafka;
  private final Map<String, Manifest.Topic> saved;
  private final Map<String, TopicSettings.Backlog> backlogs = new HashMap<>();
  private final TargetTopics topics;
  private final TargetGroups groups;
  private final int brokers;
  private final String transactionalId;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Map<TopicPartition, RecordsToDelete> leftovers = new HashMap<>();

  private final Set<TopicPartition> complete = new HashSet<>();
  private final LaterRecords later;

  /** Where the restored records start in the existing topics. */
  private final Map<TopicPartition, Long> restoredStarts = new HashMap<>();

  private final Map<TopicPartition, Long> restoredEnds = new HashMap<>();

  private final Map<String, TopicDescription> existing;

  public KafkaRestore(RestoreJob job, Kafka kafka, LaterRecords later)
      throws BackupException, IOException, InterruptedException {
    this.job = job;
    this.kafka = kafka;
    this.later = later;
    saved = job.manifest().topics();
    topics = new TargetTopics(kafka);
    groups = new TargetGroups(job, kafka);
    brokers = kafka.get(kafka.cluster().nodes(), "Describe on the cluster").size();
    Set<String> names = kafka.topicNames();
    names.retainAll(saved.keySet());
    existing = kafka.describe(names);
    int bufferSize = Math.toIntExact(Math.max(MIN_BUFFER_SIZE, measureRecords()));
    // Unrelated applications have other topics, so their restores don't fence each other.
    transactionalId = "cutline-restore-" + saved.keySet().iterator().next();
    Map<String, Object> settings = new HashMap<>();
    settings.put("transactional.id", transactionalId);
    settings.put("enable.idempotence", true);
    settings.put("acks", "all");
    settings.put("max.in.flight.requests.per.connection", 1);
    settings.put("max.block.ms", Kafka.TIMEOUT.toMillis());
    settings.put("batch.size", batchSize());
    settings.put("max.request.size", bufferSize);
    settings.put("buffer.memory", 2L * bufferSize);
    producer =
        new KafkaProducer<>(
            kafka.settings(settings), new ByteArraySerializer(), new ByteArraySerializer());
  }

  private int batchSize() throws BackupException, InterruptedException {
    int size = Integer.MAX_VALUE;
    for (var topic : saved.entrySet()) {
      var settings =
          existing.containsKey(topic.getKey())
              ? TopicSettings.of(kafka.config(topic.getKey()))
              : topic.getValue().settings();
      size = Math.min(size, TopicSettings.batchSize(settings));
    }
    return size;
  }

  /** Fills in the backlogs, and returns the size of the largest record. */
  private long measureRecords() throws BackupException, IOException {
    try (RecordFile file = records()) {
      for (TopicPartition partition : partitions(saved.keySet())) {
        TopicSettings.Backlog backlog =
            backlogs.computeIfAbsent(partition.topic(), _ -> new TopicSettings.Backlog());
        while (file.hasNext(partition)) {
          backlog.add(requireNonNull(file.next()));
        }
      }
    }
    LongSummaryStatistics sizes = new LongSummaryStatistics();
    backlogs.values().forEach(backlog -> sizes.combine(backlog.sizes()));
    if (sizes.getCount() != job.manifest().inFlight()) {
      throw job.backup().damaged(Manifest.RECORDS_FILE, "doesn't match the manifest");
    }
    return sizes.getMax();
  }

  /** Throws unless the restore can work. Changes nothing, apart from fencing earlier runs. */
  public void check() throws BackupException, IOException, InterruptedException {
    groups.requireSettled();
    for (var each : saved.entrySet()) {
      TopicSettings.Backlog backlog = requireNonNull(backlogs.get(each.getKey()));
      backlog.timestamps().combine(later.timestamps());
      TopicDescription topic = existing.get(each.getKey());
      if (topic != null) {
        checkPrivileges(topic);
        topics.planExisting(topic, each.getValue(), backlog);
      } else {
        topics.planNew(each.getKey(), each.getValue(), backlog, brokers);
      }
    }
    topics.apply(true);
    groups.requireUnused();
    groups.checkPrivileges();
    fence();
    findLeftovers();
  }

  private static void checkPrivileges(TopicDescription topic) throws BackupException {
    requireAcl(topic, AclOperation.READ, "Read");
    requireAcl(topic, AclOperation.WRITE, "Write");
  }

  private static void requireAcl(TopicDescription topic, AclOperation operation, String name)
      throws BackupException {
    if (!Kafka.allows(topic.authorizedOperations(), operation)) {
      throw Kafka.lacks(name + " on topic " + topic.name());
    }
  }

  private void fence() throws BackupException {
    try {
      producer.initTransactions();
    } catch (TimeoutException e) {
      throw new BackupException(
          Kind.SERVER,
          "Kafka can't start a transaction: check that it has as many brokers as transaction.state.log.replication.factor requires",
          e);
    } catch (KafkaException e) {
      BackupException failure = kafka.failed(e);
      throw failure.getCause() instanceof AuthorizationException
          ? Kafka.lacks("Write on transactional id " + transactionalId)
          : failure;
    }
  }

  private void findLeftovers() throws BackupException, IOException, InterruptedException {
    List<TopicPartition> partitions = partitions(existing.keySet());
    Map<TopicPartition, Long> starts = kafka.startOffsets(partitions);
    Map<TopicPartition, Long> ends = settledEnds(partitions);
    Set<String> foreign = new TreeSet<>();
    try (var comparison = new RecordComparison(job, kafka, later)) {
      for (TopicPartition partition : partitions) {
        TopicDescription topic = requireNonNull(existing.get(partition.topic()));
        boolean hasSurvived =
            topic.topicId().toString().equals(requireNonNull(saved.get(topic.name())).id());
        long start = requireNonNull(starts.get(partition));
        long end = requireNonNull(ends.get(partition));
        switch (comparison.compare(partition, start, end, hasSurvived).content()) {
          case FOREIGN -> foreign.add(topic.name());
          case COMPLETE -> {
            complete.add(partition);
            restoredStarts.put(partition, start);
          }
          case PARTIAL -> {
            restoredStarts.put(partition, end);
            if (start < end && !isCompacted(partition)) {
              requireAcl(topic, AclOperation.DELETE, "Delete");
              leftovers.put(partition, RecordsToDelete.beforeOffset(end));
            }
          }
        }
      }
    }
    BackupException.throwAll(foreign.stream().map(KafkaRestore::notEmpty).toList());
  }

  private static BackupException notEmpty(String topic) {
    return BackupException.refused(
        "topic %s is not empty, and may be the only trace of later work: save it and delete it (see \"If servers have survived\" in docs/backup/runbook.md)"
            .formatted(topic));
  }

  /** Returns whether {@link #check} has found that earlier runs have restored all records. */
  public boolean isComplete() {
    return complete.containsAll(partitions(saved.keySet()));
  }

  /** Returns the offsets past the records that {@link #restore} has verified. */
  public Map<TopicPartition, Long> restoredEnds() {
    return restoredEnds;
  }

  /** Creates the missing topics, and lifts limits. */
  public void prepare() throws BackupException, InterruptedException {
    topics.apply(false);
    topics.notes().forEach(job.progress());
    for (TopicDescription topic :
        Kafka.await("the new topics haven't appeared", () -> kafka.describe(saved.keySet()))
            .values()) {
      checkPrivileges(topic);
    }
  }

  public void restore() throws BackupException, IOException, InterruptedException {
    if (!leftovers.isEmpty()) {
      job.progress().accept("Replacing the records of an earlier run of this restore ...");
    }
    kafka.get(kafka.admin().deleteRecords(leftovers).all(), "Delete on the topics");
    append();
    Map<String, Map<TopicPartition, Long>> positions = verifyRecords();
    groups.commit(producer, positions);
    groups.requireUnused(); // A member may have joined meanwhile.
    job.progress()
        .accept(
            "Restored and verified %s, and the positions of %s."
                .formatted(
                    Words.count(job.manifest().inFlight(), "record"),
                    Words.count(positions.size(), "group")));
  }

  private void append() throws IOException {
    try (RecordFile file = records()) {
      SavedRecord record = file.next();
      while (record != null) {
        producer.beginTransaction();
        long start = System.nanoTime();
        while (record != null && System.nanoTime() - start < COMMIT_INTERVAL.toNanos()) {
          if (!complete.contains(record.topicPartition())) {
            var _ = producer.send(record.copy()); // The commit reports any failure.
          }
          record = file.next();
        }
        producer.commitTransaction();
      }
    }
  }

  /** Reads all records back, and returns the groups' new positions. */
  private Map<String, Map<TopicPartition, Long>> verifyRecords()
      throws BackupException, IOException, InterruptedException {
    List<TopicPartition> partitions = partitions(saved.keySet());
    Map<TopicPartition, Long> ends = settledEnds(partitions);
    Map<String, Map<TopicPartition, Long>> positions = new TreeMap<>();
    try (var comparison = new RecordComparison(job, kafka, later)) {
      for (TopicPartition partition : partitions) {
        long start = restoredStarts.getOrDefault(partition, 0L);
        var result =
            comparison.compare(partition, start, requireNonNull(ends.get(partition)), false);
        boolean isRestored =
            switch (result.content()) {
              case COMPLETE -> true;
              case PARTIAL -> isCompacted(partition); // The cleaner may already have run.
              case FOREIGN -> false;
            };
        if (!isRestored) {
          throw changed(partition);
        }
        restoredEnds.put(partition, result.restoredEnd());
        for (var group : result.positions().entrySet()) {
          positions
              .computeIfAbsent(group.getKey(), _ -> new HashMap<>())
              .put(partition, group.getValue());
        }
      }
    }
    return positions;
  }

  /** A transaction's end reaches its partitions shortly after it is acknowledged. */
  private Map<TopicPartition, Long> settledEnds(List<TopicPartition> partitions)
      throws BackupException, InterruptedException {
    EndOffsets ends = new EndOffsets(kafka, partitions);
    return Kafka.await(
        "a producer is still writing to the topics: stop it",
        () -> {
          ends.read();
          return ends.readAgain().isEmpty() ? ends.ends() : null;
        });
  }

  /** Returns the saved partitions, and any further ones that the existing topics have. */
  private List<TopicPartition> partitions(Set<String> names) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (String name : new TreeSet<>(names)) {
      TopicDescription topic = existing.get(name);
      int present = topic == null ? 0 : topic.partitions().size();
      partitions.addAll(
          Kafka.partitions(
              name, Math.max(present, requireNonNull(saved.get(name)).partitions().size())));
    }
    return partitions;
  }

  private boolean isCompacted(TopicPartition partition) {
    return TopicSettings.isCompacted(requireNonNull(saved.get(partition.topic())).settings());
  }

  private static BackupException changed(TopicPartition partition) {
    return BackupException.refused(
        "topic %s was changed during the restore: stop its producers, and restore again"
            .formatted(partition.topic()));
  }

  private RecordFile records() throws IOException {
    return new RecordFile(job.backup().file(Manifest.RECORDS_FILE));
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
