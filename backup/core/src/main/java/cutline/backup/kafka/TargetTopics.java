package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Creates the topics that a restore needs, and makes sure that they accept and keep its records.
 */
final class TargetTopics {

  private static final String MIN_REPLICAS = "min.insync.replicas";

  private final Kafka kafka;
  private final List<NewTopic> missing = new ArrayList<>();
  private final Map<String, Map<String, String>> changes = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();

  TargetTopics(Kafka kafka) {
    this.kafka = kafka;
  }

  void planNew(String name, Manifest.Topic saved, TopicSettings.Backlog backlog, int brokers) {
    Map<String, String> settings = new HashMap<>(saved.settings());
    Map<String, String> lifted = TopicSettings.lifted(settings, backlog);
    noteLifted(name, lifted.keySet(), saved.settings());
    settings.putAll(lifted);
    if (brokers < saved.replicas()) {
      notes.add(
          "Topic %s had %d replicas, but this cluster has only %s."
              .formatted(name, saved.replicas(), Words.count(brokers, "broker")));
      settings.computeIfPresent(
          MIN_REPLICAS, (_, min) -> Integer.toString(Math.min(brokers, Integer.parseInt(min))));
    }
    missing.add(
        new NewTopic(name, saved.partitions().size(), (short) Math.min(brokers, saved.replicas()))
            .configs(settings));
  }

  void planExisting(TopicDescription topic, Manifest.Topic saved, TopicSettings.Backlog backlog)
      throws BackupException, InterruptedException {
    String name = topic.name();
    int partitions = saved.partitions().size();
    if (topic.partitions().size() < partitions) {
      throw BackupException.refused(
          "topic %s has %s: give it %d"
              .formatted(name, Words.count(topic.partitions().size(), "partition"), partitions));
    }
    if (topic.partitions().size() > partitions && (saved.records() > 0 || saved.whole())) {
      throw BackupException.refused(
          "topic %s has more partitions than in the backup, so a key's new records could overtake its restored ones: delete it, or create it again with %d"
              .formatted(name, partitions));
    }
    Map<String, String> actual = TopicSettings.of(kafka.config(name));
    Map<String, String> settings = TopicSettings.withSavedCleanup(actual, saved, backlog);
    List<String> lossy = TopicSettings.lossy(settings, saved);
    if (!lossy.isEmpty()) {
      throw BackupException.refused(
          "topic %s could lose records: set %s"
              .formatted(name, assignments(lossy, saved.settings())));
    }
    Map<String, String> lifted = TopicSettings.lifted(settings, backlog);
    lifted.entrySet().removeAll(actual.entrySet());
    if (!lifted.isEmpty()) {
      changes.put(name, lifted);
    }
    noteLifted(name, lifted.keySet(), settings);
    Map<String, String> liftedEarlier = TopicSettings.lifted(saved.settings(), backlog);
    liftedEarlier.entrySet().retainAll(actual.entrySet());
    noteLifted(name, liftedEarlier.keySet(), saved.settings());
  }

  private void noteLifted(String topic, Set<String> keys, Map<String, String> before) {
    if (!keys.isEmpty()) {
      notes.add(
          "Limits of topic %s are lifted for its restored records. Keep operators that manage it paused. When its consumers have caught up, set %s again."
              .formatted(topic, assignments(keys, before)));
    }
  }

  /** As {@code kafka-configs.sh} expects them, with brackets around a list. */
  private static String assignments(Collection<String> keys, Map<String, String> settings) {
    return keys.stream()
        .map(key -> key + "=" + String.valueOf(settings.get(key)).replaceFirst(".*,.*", "[$0]"))
        .collect(Collectors.joining(","));
  }

  /** Makes the planned changes. In a trial, Kafka only says whether it would accept them. */
  void apply(boolean isTrial) throws BackupException, InterruptedException {
    var results =
        kafka
            .admin()
            .createTopics(missing, new CreateTopicsOptions().validateOnly(isTrial))
            .values();
    for (NewTopic topic : missing) {
      String acl = "Create on topic %s (or, if it exists, Describe)".formatted(topic.name());
      Optional<String> reason = rejection(requireNonNull(results.get(topic.name())), acl);
      if (reason.isPresent()) {
        throw cannotCreate(topic, reason.get());
      }
    }
    for (var topic : changes.entrySet()) {
      alter(topic.getKey(), topic.getValue(), isTrial);
    }
  }

  private static BackupException cannotCreate(NewTopic topic, String reason) {
    return BackupException.refused(
        "Kafka won't create topic %s with its saved settings, %s (%s): create it yourself, with %s and settings that this cluster accepts, and restore again"
            .formatted(
                topic.name(),
                assignments(new TreeSet<>(topic.configs().keySet()), topic.configs()),
                reason,
                Words.count(topic.numPartitions(), "partition")));
  }

  private void alter(String topic, Map<String, String> settings, boolean isTrial)
      throws BackupException, InterruptedException {
    Collection<AlterConfigOp> operations = new ArrayList<>();
    settings.forEach((key, value) ->
        operations.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
    var request = Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), operations);
    var options = new AlterConfigsOptions().validateOnly(isTrial);
    String wanted = assignments(settings.keySet(), settings);
    Optional<String> reason =
        rejection(
            kafka.admin().incrementalAlterConfigs(request, options).all(),
            "AlterConfigs on topic %s, to set %s".formatted(topic, wanted));
    if (reason.isPresent()) {
      throw BackupException.refused(
          "Kafka won't set %s on topic %s (%s): raise these limits yourself, so that it accepts the backup's records and keeps them for another day"
              .formatted(wanted, topic, reason.get()));
    }
  }

  /** Returns Kafka's reason if it rejects the settings in a request, and throws other failures. */
  private Optional<String> rejection(Future<Void> result, String acl)
      throws BackupException, InterruptedException {
    try {
      kafka.get(result, acl);
      return Optional.empty();
    } catch (BackupException e) {
      return switch (e.getCause()) {
        case AuthorizationException _ -> throw e;
        case InvalidConfigurationException _,
            PolicyViolationException _,
            InvalidRequestException _ ->
            Optional.of(String.valueOf(requireNonNull(e.getCause()).getMessage()));
        case null, default -> throw e;
      };
    }
  }

  /** Returns what the operator has to know about the changes. */
  List<String> notes() {
    return notes;
  }
}
