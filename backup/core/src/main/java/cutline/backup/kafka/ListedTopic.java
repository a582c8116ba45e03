package cutline.backup.kafka;

import cutline.backup.model.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/** A topic that the configuration lists: how much of it to save, or why it can't be saved. */
record ListedTopic(TopicDescription description, Config config, Configuration configuration) {

  String name() {
    return description.name();
  }

  Map<String, String> settings() {
    return TopicSettings.of(config);
  }

  List<TopicPartition> partitions() {
    return Kafka.partitions(name(), description.partitions().size());
  }

  /** Returns whether its finished records are state or history, and so must be saved, too. */
  boolean isWhole() {
    if (isCompacted() || configuration.wholeTopics().contains(name())) {
      return true;
    }
    boolean isHistory =
        TopicSettings.isKeptForever(settings()) || TopicNames.isForDeadLetters(name());
    return isHistory && !configuration.queueTopics().contains(name());
  }

  /** Returns what must stay the same during a backup. */
  List<?> shape() {
    return List.of(description.topicId(), description.partitions().size(), isCompacted());
  }

  List<String> refusals() {
    List<String> refusals = new ArrayList<>();
    if (!Kafka.allows(description.authorizedOperations(), AclOperation.READ)) {
      refusals.add("Kafka's user needs the ACL Read on topic " + name());
    }
    if (allowsUncleanElections()) {
      refusals.add(
          "topic %s can lose acknowledged records: set unclean.leader.election.enable=false"
              .formatted(name()));
    }
    if (TopicNames.belongsToStreams(name()) && !isDeclared()) {
      refusals.add(seemsToBelongTo("Kafka Streams, whose state can't be backed up"));
    }
    if (TopicNames.belongsToConnect(name()) && isCompacted() && !isDeclared()) {
      refusals.add(seemsToBelongTo("Kafka Connect, which would skip events with its old offsets"));
    }
    return refusals;
  }

  private boolean isCompacted() {
    return TopicSettings.isCompacted(settings());
  }

  private boolean allowsUncleanElections() {
    ConfigEntry setting = config.get("unclean.leader.election.enable");
    return setting != null && "true".equals(setting.value());
  }

  /** A pattern such as {@code .*} says nothing about this topic, so only its full name counts. */
  private boolean isDeclared() {
    return Stream.of(configuration.wholeTopics(), configuration.queueTopics())
        .flatMap(names -> names.patterns().stream())
        .anyMatch(pattern -> pattern.pattern().replace("\\", "").equals(name()));
  }

  private String seemsToBelongTo(String owner) {
    return "topic %s seems to belong to %s: leave it out, or, if it is an ordinary topic, add its full name to \"wholeTopics\" or \"queueTopics\""
        .formatted(name(), owner);
  }
}
