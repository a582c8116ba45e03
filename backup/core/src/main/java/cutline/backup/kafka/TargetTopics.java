package cutline.backup.kafka;

import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import cutline.backup.text.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;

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
    if (topic.partitions().size() > saved.partitions().size()) {
      notes.add(
          "Topic %s has more partitions than before. Let its consumers catch up first, or a key's new records may overtake its restored ones."
              .formatted(name));
    }
    if (topic.partitions().size() < saved.partitions().size()) {
      throw BackupException.refused(
          "topic %s has %s: give it %d"
              .formatted(
                  name,
                  Words.count(topic.partitions().size(), "partition"),
                  saved.partitions().size()));
    }
    Map<String, String> settings = TopicSettings.of(kafka.config(name));
    if (saved.whole() && topic.partitions().size() != saved.partitions().size()) {
      throw BackupException.refused(
          "topic %s holds state, so its keys must stay in their partitions: create it with %d"
              .formatted(name, saved.partitions().size()));
    }
    for (String key : TopicSettings.essential(saved)) {
      if (!Objects.equals(settings.get(key), saved.settings().get(key))
          && !"-1".equals(settings.get(key))) {
        throw BackupException.refused(
            "topic %s could lose records: set %s=%s"
                .formatted(name, key, saved.settings().get(key)));
      }
    }
    Map<String, String> lifted = TopicSettings.lifted(settings, backlog);
    if (!lifted.isEmpty()) {
      changes.put(name, lifted);
    }
    noteLifted(name, lifted.keySet(), settings);
    Map<String, String> liftedEarlier = TopicSettings.lifted(saved.settings(), backlog);
    liftedEarlier.entrySet().retainAll(settings.entrySet());
    noteLifted(name, liftedEarlier.keySet(), saved.settings());
  }

  private void noteLifted(String topic, Set<String> keys, Map<String, String> before) {
    if (!keys.isEmpty()) {
      notes.add(
          "Limits of topic %s are lifted for its restored records. When its consumers have caught up, set %s again."
              .formatted(
                  topic,
                  keys.stream()
                      .map(key -> key + "=" + before.get(key))
                      .collect(Collectors.joining(","))));
    }
  }

  /** Makes the planned changes. In a trial, Kafka only says whether it would accept them. */
  void apply(boolean isTrial) throws BackupException, InterruptedException {
    var created =
        kafka.admin().createTopics(missing, new CreateTopicsOptions().validateOnly(isTrial));
    for (var topic : new TreeMap<>(created.values()).entrySet()) {
      kafka.get(
          topic.getValue(),
          "Create on topic %s (or, if it exists, Describe)".formatted(topic.getKey()));
    }
    for (var topic : changes.entrySet()) {
      Collection<AlterConfigOp> operations = new ArrayList<>();
      topic
          .getValue()
          .forEach((key, value) ->
              operations.add(
                  new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
      var request =
          Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.getKey()), operations);
      kafka.get(
          kafka
              .admin()
              .incrementalAlterConfigs(request, new AlterConfigsOptions().validateOnly(isTrial))
              .all(),
          "AlterConfigs on topic %s, to set %s".formatted(topic.getKey(), topic.getValue()));
    }
  }

  /** Returns what the operator has to know about the changes. */
  List<String> notes() {
    return notes;
  }
}
