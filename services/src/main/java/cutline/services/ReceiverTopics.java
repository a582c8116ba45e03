package cutline.services;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which receivers have a topic. If the {@link Relay} sent a message to a missing topic,
 * Kafka would create the topic with too few partitions.
 */
final class ReceiverTopics {

  /** If more topics are missing, this class lists all topics instead of asking for each one. */
  private static final int MAX_LOOKUPS = 10;

  private final Service service;
  private final Map<String, Boolean> receivers = new ConcurrentHashMap<>();
  private final Set<String> reportedMissing = new HashSet<>();
  private @Nullable Set<String> topics;

  ReceiverTopics(Service service) {
    this.service = service;
  }

  boolean exists(String receiver, Participant participant) {
    Boolean exists = receivers.get(receiver);
    if (exists == null) {
      if (topics == null && reportedMissing.size() > MAX_LOOKUPS) {
        topics = participant.topics(); // A faulty service may send to thousands of names.
      }
      String reason =
          "service %s has never been started in epoch "
              + service.epoch()
              + ", or its topic was lost"
              + (topics == null ? "" : " or is hidden by Kafka's ACLs");
      try {
        exists =
            (topics == null || topics.contains(Broker.topic(service.epoch(), receiver)))
                && participant.hasTopicOf(receiver);
      } catch (TopicAuthorizationException e) { // Messages to other services must not wait.
        exists = false;
        reason = "Kafka's ACLs deny access to the topic of service %s";
      }
      receivers.put(receiver, exists);

      if (exists) {
        reportedMissing.remove(receiver);
      } else if (reportedMissing.add(receiver)) {
        service.warn(reason.formatted(receiver) + ", so messages to it are waiting");
      }
    }
    return exists;
  }

  void forgetMissing() {
    receivers.values().removeIf(exists -> !exists);
    topics = null;
  }

  /** Returns whether anything was known about the receiver. Any thread may call this. */
  boolean forget(String receiver) {
    return receivers.remove(receiver) != null;
  }
}
