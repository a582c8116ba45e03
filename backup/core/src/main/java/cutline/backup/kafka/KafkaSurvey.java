package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/** An application's topics, the groups that read them, and why they can't be backed up. */
public final class KafkaSurvey {

  private static final int MAX_NAMED = 20;
  private static final Pattern CONNECT =
      Pattern.compile("(.*[-._])?connect[-._](.*[-._])?(offsets?|configs?|status(es)?)");
  private static final Pattern STREAMS = Pattern.compile(".*-(changelog|repartition)");

  /** Spring and others name a retry or dead-letter topic after its main topic. */
  private static final Pattern RETRY =
      Pattern.compile("(?i)(.+?)[-._](retry|dlt|dlq)([-._].*|\\d*)");

  private final Configuration configuration;
  private final Kafka kafka;
  private final Map<String, TopicDescription> topics = new TreeMap<>();
  private final Map<String, Map<String, String>> settings = new HashMap<>();

  /** For each group, the listed topics that it reads. */
  private final Map<String, Set<String>> groups = new TreeMap<>();

  private final Set<String> unlisted = new TreeSet<>();
  private final List<String> refusals = new ArrayList<>();
  private Map<TopicPartition, Long> starts = Map.of();

  public KafkaSurvey(Configuration configuration, Kafka kafka) {
    this.configuration = configuration;
    this.kafka = kafka;
  }

  /** Surveys the cluster, if there is one, and returns the refusals. */
  public List<String> run() throws BackupException, InterruptedException {
    if (configuration.kafka().isEmpty()) {
      return List.of();
    }
    if (configuration.topics().patterns().isEmpty()) {
      return List.of(
          "the configuration has \"kafka\", but no \"topics\": list the application's topics");
    }
    List<ConsumerGroup> known =
        ConsumerGroup.discover(
            kafka,
            group -> !configuration.outsideGroups().contains(group),
            configuration.areHiddenGroupsOutside());
    unlisted.addAll(kafka.topicNames());
    unlisted.removeIf(configuration.outsideTopics()::contains);
    topics.putAll(
        kafka.describe(
            matching(configuration.topics(), unlisted, "that Kafka's user may describe")));
    unlisted.removeAll(topics.keySet());
    for (TopicDescription topic : topics.values()) {
      checkTopic(topic);
    }
    for (ConsumerGroup group : known) {
      if (!Collections.disjoint(group.topics(), topics.keySet())) {
        checkGroup(group);
        subscribe(group.name(), group.topics());
      }
    }
    configuration
        .groups()
        .forEach((name, group) -> {
          subscribe(name, matching(group.topics(), topics.keySet(), "in the backup"));
          if (!groups.containsKey(name)) {
            refusals.add(
                "Kafka doesn't know which listed topics group %s reads: add \"topics\" to its entry in \"groups\""
                    .formatted(name));
          }
        });
    for (String topic : unlisted) {
      Matcher retry = RETRY.matcher(topic);
      if (retry.matches() && topics.containsKey(retry.group(1))) {
        refuseUnlisted(
            "topic %s seems to hold failed records of %s".formatted(topic, retry.group(1)));
      }
    }
    matching(configuration.wholeTopics(), topics.keySet(), "in \"topics\"");
    starts = kafka.startOffsets(partitions());
    return refusals;
  }

  private List<String> matching(Configuration.Names names, Set<String> candidates, String where) {
    for (Pattern pattern : names.patterns()) {
      if (candidates.stream().noneMatch(pattern.asMatchPredicate())) {
        refusals.add("\"%s\" matches no topic %s: correct or remove it".formatted(pattern, where));
      }
    }
    return candidates.stream().filter(names::contains).toList();
  }

  private void checkTopic(TopicDescription topic) throws BackupException, InterruptedException {
    String name = topic.name();
    Config config = kafka.config(name);
    settings.put(name, TopicSettings.of(config));
    if (!Kafka.allows(topic.authorizedOperations(), AclOperation.READ)) {
      refusals.add("Kafka's user needs the right Read on topic " + name);
    }
    if (STREAMS.matcher(name).matches()) {
      refusals.add(
          "topic %s belongs to Kafka Streams, whose state can't be backed up: leave out that application"
              .formatted(name));
    } else if (CONNECT.matcher(name).matches()
        && !configuration.wholeTopics().contains(name)
        && TopicSettings.isCompacted(TopicSettings.of(config))) {
      refusals.add(
          "topic %s seems to belong to Kafka Connect, which would skip events with its old offsets: leave it out, or, if it is yours, add it to \"wholeTopics\""
              .formatted(name));
    }
    if (config.get("unclean.leader.election.enable") instanceof ConfigEntry unclean
        && "true".equals(unclean.value())) {
      refusals.add(
          "topic %s can lose acknowledged records: set unclean.leader.election.enable=false"
              .formatted(name));
    }
  }

  private void checkGroup(ConsumerGroup group) {
    boolean isStreams =
        unlisted.stream()
            .anyMatch(
                topic -> topic.startsWith(group.name() + "-") && STREAMS.matcher(topic).matches());
    if (isStreams || group.isShareGroup()) {
      refusals.add(
          "group %s is a %s, whose state can't be backed up: to leave it out, list it in \"outside\": {\"groups\": [...]}"
              .formatted(group.name(), isStreams ? "Kafka Streams application" : "share group"));
      return;
    }
    for (String topic : group.topics()) {
      if (!topics.containsKey(topic) && !configuration.outsideTopics().contains(topic)) {
        refuseUnlisted("group %s also reads topic %s".formatted(group.name(), topic));
      }
    }
  }

  private void refuseUnlisted(String why) {
    refusals.add(
        why + ": add it to \"topics\", or to \"outside\": {\"topics\": [...]} to leave it out");
  }

  private void subscribe(String group, Collection<String> names) {
    names.stream()
        .filter(topics::containsKey)
        .forEach(topic -> groups.computeIfAbsent(group, _ -> new TreeSet<>()).add(topic));
  }

  private boolean isWhole(String topic) {
    return configuration.wholeTopics().contains(topic)
        || TopicSettings.isCompacted(settings.getOrDefault(topic, Map.of()));
  }

  public List<TopicPartition> partitions() {
    return partitions(topics.keySet());
  }

  private List<TopicPartition> partitions(Set<String> names) {
    return names.stream()
        .flatMap(name ->
            Kafka.partitions(name, requireNonNull(topics.get(name)).partitions().size()).stream())
        .toList();
  }

  /** Returns for each group all partitions of its topics. */
  public Map<String, List<TopicPartition>> subscriptions() {
    Map<String, List<TopicPartition>> subscriptions = new TreeMap<>();
    groups.forEach((group, names) -> subscriptions.put(group, partitions(names)));
    return subscriptions;
  }

  /** Works out which records a cut with these positions has in flight. */
  public SortedMap<String, Manifest.Topic> topicsAt(
      Map<TopicPartition, Long> ends, Map<String, Map<TopicPartition, Long>> offsets)
      throws BackupException {
    SortedMap<String, Manifest.Topic> saved = new TreeMap<>();
    for (TopicDescription topic : topics.values()) {
      List<Manifest.Partition> partitions = new ArrayList<>();
      for (TopicPartition partition : partitions(Set.of(topic.name()))) {
        partitions.add(partitionAt(partition, requireNonNull(ends.get(partition)), offsets));
      }
      int replicas = topic.partitions().getFirst().replicas().size();
      saved.put(
          topic.name(),
          new Manifest.Topic(
              topic.topicId().toString(),
              replicas,
              isWhole(topic.name()),
              requireNonNull(settings.get(topic.name())),
              partitions));
    }
    return saved;
  }

  private Manifest.Partition partitionAt(
      TopicPartition partition, long end, Map<String, Map<TopicPartition, Long>> offsets)
      throws BackupException {
    long start = requireNonNull(starts.get(partition));
    long from = end;
    Map<String, Long> positions = new TreeMap<>();
    for (var group : offsets.entrySet()) {
      if (group.getValue().get(partition) instanceof Long offset) {
        boolean isValid = start <= offset && offset <= end;
        positions.put(
            group.getKey(), isValid ? offset : reset(group.getKey(), partition, start, end));
        from = Math.min(from, isValid ? offset : start);
      }
    }
    // If no group reads a topic, such as a dead-letter topic, none of its records is finished.
    return new Manifest.Partition(
        positions.isEmpty() || isWhole(partition.topic()) ? start : from, end, positions);
  }

  /** Returns where a group without a valid offset would start after a crash. */
  private long reset(String group, TopicPartition partition, long start, long end)
      throws BackupException {
    Configuration.Group declared = configuration.groups().get(group);
    if (declared == null && start < end) {
      throw BackupException.refused(
          ("group %1$s has no valid offset for partition %2$s: say where it starts, as in \"groups\": {\"%1$s\": {\"auto.offset.reset\": \"earliest\"}},"
                  + " or list it in \"outside\": {\"groups\": [...]} if it is abandoned")
              .formatted(group, partition));
    }
    return declared == null || declared.startsAtEarliest() ? start : end;
  }

  /** Throws if a topic, a partition or a group has appeared that the cut didn't read. */
  public void requireUnchanged() throws BackupException, InterruptedException {
    KafkaSurvey later = new KafkaSurvey(configuration, kafka);
    List<String> changes = new ArrayList<>(later.run());
    Stream.concat(topics.keySet().stream(), later.topics.keySet().stream())
        .filter(name -> !shape(name).equals(later.shape(name)))
        .forEach(name ->
            changes.add(
                "topic %s was created, deleted or given more partitions during the backup"
                    .formatted(name)));
    later.groups.forEach((group, names) -> {
      if (!groups.getOrDefault(group, Set.of()).containsAll(names)) {
        changes.add("group %s started to read a topic during the backup".formatted(group));
      }
    });
    if (!changes.isEmpty()) {
      throw new BackupException(Kind.CHANGED, changes.getFirst());
    }
  }

  private List<?> shape(String name) {
    TopicDescription topic = topics.get(name);
    return topic == null ? List.of() : List.of(topic.topicId(), topic.partitions().size());
  }

  public List<String> findings() {
    List<String> findings = new ArrayList<>();
    topics.forEach((name, topic) -> {
      List<String> readers =
          groups.entrySet().stream()
              .filter(group -> group.getValue().contains(name))
              .map(Map.Entry::getKey)
              .toList();
      findings.add(
          "topic %s: %s, read by %s%s"
              .formatted(
                  name,
                  Words.count(topic.partitions().size(), "partition"),
                  readers.isEmpty() ? "no group" : String.join(", ", readers),
                  readers.isEmpty() || isWhole(name) ? "; all its records are saved" : ""));
    });
    if (!unlisted.isEmpty()) {
      findings.add(
          "not covered: %s (%s%s)"
              .formatted(
                  Words.count(unlisted.size(), "other topic"),
                  unlisted.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")),
                  unlisted.size() > MAX_NAMED ? ", ..." : ""));
    }
    return findings;
  }
}
