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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** An application's topics, the groups that read them, and why they can't be backed up. */
public final class KafkaPreflight {

  /** Spring Cloud Stream invents such a name at each start of a consumer that has no group. */
  private static final Pattern ANONYMOUS =
      Pattern.compile("anonymous\\.\\p{XDigit}{8}(-\\p{XDigit}+){4}");

  private static final String TRANSACTION_REPLICAS = "transaction.state.log.replication.factor";

  private final Configuration configuration;
  private final Kafka kafka;
  private final Map<String, ListedTopic> topics = new TreeMap<>();

  /** For each group, the listed topics that it reads. */
  private final Map<String, Set<String>> groups = new TreeMap<>();

  private final Set<String> running = new TreeSet<>();
  private final Set<String> unlisted = new TreeSet<>();
  private final List<String> refusals = new ArrayList<>();
  private final List<BackupException> omissions = new ArrayList<>();
  private final List<String> leftOut = new ArrayList<>();
  private Map<TopicPartition, Long> starts = Map.of();

  public KafkaPreflight(Configuration configuration, Kafka kafka) {
    this.configuration = configuration;
    this.kafka = kafka;
  }

  /** Checks the cluster, if there is one, and returns the refusals. */
  public List<String> run() throws BackupException, InterruptedException {
    if (configuration.kafka().isEmpty()) {
      return List.of();
    }
    if (configuration.topics().patterns().isEmpty()) {
      return List.of(
          "the configuration has \"kafka\", but no \"topics\": list the application's topics");
    }
    checkTopics();
    checkGroups();
    starts = kafka.startOffsets(partitions());
    return List.copyOf(refusals);
  }

  private void checkTopics() throws BackupException, InterruptedException {
    unlisted.addAll(kafka.topicNames());
    unlisted.removeIf(configuration.exclude().topics()::contains);
    List<String> listed =
        matching(configuration.topics(), unlisted, "that Kafka's user may describe");
    for (TopicDescription description : kafka.describe(listed).values()) {
      ListedTopic topic =
          new ListedTopic(description, kafka.config(description.name()), configuration);
      topics.put(topic.name(), topic);
      refusals.addAll(topic.refusals());
    }
    unlisted.removeAll(topics.keySet());
    for (String topic : unlisted) {
      listed.stream()
          .filter(main -> TopicNames.holdsFailuresOf(topic, main))
          .findFirst()
          .ifPresent(main ->
              refuseUnlisted("topic %s seems to hold failed records of %s".formatted(topic, main)));
    }
    matching(configuration.wholeTopics(), topics.keySet(), "in \"topics\"");
    matching(configuration.queueTopics(), topics.keySet(), "in \"topics\"");
  }

  private void checkGroups() throws BackupException, InterruptedException {
    List<ConsumerGroup> known =
        ConsumerGroup.discover(
            kafka,
            group -> !configuration.exclude().groups().contains(group),
            configuration.exclude().hiddenGroups());
    for (ConsumerGroup group : known) {
      if (!Collections.disjoint(group.topics(), topics.keySet())) {
        checkGroup(group);
        subscribe(group.name(), group.topics());
        if (group.hasMembers()) {
          running.add(group.name());
        }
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
  }

  private List<String> matching(Configuration.Names names, Set<String> candidates, String where) {
    for (Pattern pattern : names.patterns()) {
      List<String> missed =
          candidates.stream()
              .filter(topic -> matchesInShell(pattern.pattern(), topic) && !names.contains(topic))
              .toList();
      if (!missed.isEmpty()) {
        String meant = pattern.pattern().replace('?', '.').replaceAll("\\.?\\*+", ".*");
        leftOut.add("topic %s, which \"%s\" doesn't match".formatted(Words.some(missed), pattern));
        omissions.add(
            BackupException.refused(
                "\"%s\" is a regular expression, so it doesn't match %s: write \"%s\", or list the topics that you mean by name"
                    .formatted(pattern, Words.some(missed), meant)));
      } else if (candidates.stream().noneMatch(pattern.asMatchPredicate())) {
        refusals.add("\"%s\" matches no topic %s: correct or remove it".formatted(pattern, where));
      }
    }
    return candidates.stream().filter(names::contains).toList();
  }

  private static boolean matchesInShell(String pattern, String topic) {
    return pattern.matches("[\\w.*?-]+")
        && topic.matches(pattern.replace(".", "\\.").replace('?', '.').replace("*", ".*"));
  }

  /**
   * Returns the patterns' likely mistakes. A backup fails with them after it has saved the rest.
   */
  public List<BackupException> omissions() {
    return omissions;
  }

  /** Describes the {@link #omissions} for the manifest, so that a restore shows them, too. */
  public List<String> leftOut() {
    return leftOut;
  }

  private void checkGroup(ConsumerGroup group) {
    String leaveOut = "whose state can't be backed up: list it in \"exclude\": {\"groups\": [...]}";
    if (group.isShareGroup()) {
      refusals.add("group %s is a share group, %s".formatted(group.name(), leaveOut));
      return;
    }
    if (ANONYMOUS.matcher(group.name()).matches()) {
      refusals.add(
          """
          group %s gets a new name at each start, so nothing would read its restored records: \
          give its consumer a fixed group, and delete this one. If it may miss records, add "exclude": {"groups": ["anonymous[.].*"]}\
          """
              .formatted(group.name()));
      return;
    }
    for (String topic : unlisted) {
      if (topic.startsWith(group.name() + "-") && TopicNames.belongsToStreams(topic)) {
        refusals.add(
            "group %s seems to be a Kafka Streams application, %s. If it isn't, list topic %s in \"topics\" or \"exclude\""
                .formatted(group.name(), leaveOut, topic));
        return;
      }
    }
    for (String topic : group.topics()) {
      if (!topics.containsKey(topic) && !configuration.exclude().topics().contains(topic)) {
        refuseUnlisted("group %s also reads topic %s".formatted(group.name(), topic));
      }
    }
  }

  private void refuseUnlisted(String why) {
    refusals.add(
        why + ": add it to \"topics\", or to \"exclude\": {\"topics\": [...]} to leave it out");
  }

  private void subscribe(String group, Collection<String> names) {
    names.stream()
        .filter(topics::containsKey)
        .forEach(topic -> groups.computeIfAbsent(group, _ -> new TreeSet<>()).add(topic));
  }

  Configuration configuration() {
    return configuration;
  }

  Collection<ListedTopic> topics() {
    return topics.values();
  }

  boolean isRunning(String group) {
    return running.contains(group);
  }

  /** Returns the offset of the partition's oldest record at the time of the preflight. */
  long start(TopicPartition partition) {
    return requireNonNull(starts.get(partition));
  }

  public List<TopicPartition> partitions() {
    return partitions(topics.keySet());
  }

  private List<TopicPartition> partitions(Set<String> names) {
    return names.stream()
        .flatMap(name -> requireNonNull(topics.get(name)).partitions().stream())
        .toList();
  }

  /** Returns for each group all partitions of its topics. */
  public Map<String, List<TopicPartition>> subscriptions() {
    Map<String, List<TopicPartition>> subscriptions = new TreeMap<>();
    groups.forEach((group, names) -> subscriptions.put(group, partitions(names)));
    return subscriptions;
  }

  /** Throws if a topic, a partition or a group has appeared that the cut didn't read. */
  public void requireUnchanged() throws BackupException, InterruptedException {
    KafkaPreflight later = new KafkaPreflight(configuration, kafka);
    List<String> changes = new ArrayList<>(later.run());
    Stream.concat(topics.keySet().stream(), later.topics.keySet().stream())
        .filter(name -> !shape(name).equals(later.shape(name)))
        .forEach(name ->
            changes.add(
                "topic %s was created, deleted, or given more partitions or another cleanup.policy during the backup"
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
    ListedTopic topic = topics.get(name);
    return topic == null ? List.of() : topic.shape();
  }

  /** {@code saved} has the topics at a trial cut, and is empty if there was none. */
  public List<String> findings(Map<String, Manifest.Topic> saved) {
    List<String> findings = new ArrayList<>();
    for (ListedTopic topic : topics.values()) {
      String finding =
          "topic %s: %s, read by %s"
              .formatted(
                  topic.name(),
                  Words.count(topic.partitions().size(), "partition"),
                  readers(topic.name()));
      Manifest.Topic atCut = saved.get(topic.name());
      if (atCut == null) {
        findings.add(finding);
      } else {
        // A trial cut counts offsets, and not every offset has a record.
        findings.add(finding + "; would save " + atCut.extent().replaceFirst("\\d", "at most $0"));
        atCut.losses(topic.name()).forEach(loss -> findings.add("warning: " + loss));
      }
      if (atCut != null && !atCut.unsettledGroups().isEmpty()) {
        findings.add(
            "warning: topic %s has no valid offset for %s, so a restore must be told where to start (see docs/backup/kafka.md)"
                .formatted(topic.name(), Words.some(atCut.unsettledGroups())));
      }
    }
    if (!unlisted.isEmpty()) {
      findings.add(
          "not covered: %s (%s)"
              .formatted(
                  Words.count(unlisted.size(), "other topic"), Words.some(List.copyOf(unlisted))));
    }
    return findings;
  }

  /** Warns if a cluster with these settings couldn't take a restore, which needs transactions. */
  public List<String> warnings() throws InterruptedException {
    if (topics.isEmpty()) {
      return List.of();
    }
    try {
      Collection<Node> brokers = kafka.get(kafka.cluster().nodes(), "Describe on the cluster");
      var broker =
          new ConfigResource(ConfigResource.Type.BROKER, brokers.iterator().next().idString());
      ConfigEntry replicas = kafka.config(broker).get(TRANSACTION_REPLICAS);
      if (replicas != null && Integer.parseInt(replicas.value()) > brokers.size()) {
        return List.of(
            "warning: a restore to a cluster like this one would fail, because it has %s and %s=%s (see docs/backup/kafka.md)"
                .formatted(
                    Words.count(brokers.size(), "broker"), TRANSACTION_REPLICAS, replicas.value()));
      }
    } catch (BackupException e) {
      // A backup doesn't need the brokers' settings, and its user often may not read them.
    }
    return List.of();
  }

  private String readers(String topic) {
    List<String> names =
        groups.entrySet().stream()
            .filter(group -> group.getValue().contains(topic))
            .map(Map.Entry::getKey)
            .toList();
    return names.isEmpty() ? "no group" : String.join(", ", names);
  }
}
