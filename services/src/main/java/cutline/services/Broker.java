package cutline.services;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final class Broker {

  /** Never change this number, because senders use it to choose a message's partition. */
  static final int PARTITIONS = 8;

  private static final int FETCHED_BYTES = 8 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Consumers must poll at least this often to keep their partitions. */
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(40);

  /** The shortest session timeout that brokers accept by default. */
  private static final int SESSION_MILLIS = 6_000;

  private static final int HEARTBEAT_MILLIS = 500;

  private final Map<String, Object> settings;

  Broker(Map<String, ?> settings) {
    this.settings = Map.copyOf(settings);
  }

  /**
   * For commands, which run rarely: Kafka may take a minute to answer, unless {@code settings} say
   * otherwise. Services give up sooner, because they try again anyway.
   */
  static Broker patient(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>();
    all.put("default.api.timeout.ms", 60_000);
    all.putAll(settings);
    return new Broker(all);
  }

  static String controlTopic(long epoch) {
    return "cutline." + epoch;
  }

  static String topic(long epoch, String service) {
    return "cutline.%s.%s".formatted(epoch, service);
  }

  /**
   * Returns a client's settings. The user's settings override {@code defaults}, but not {@code
   * required}, on which correctness depends.
   */
  private Map<String, Object> with(Map<String, ?> defaults, Map<String, ?> required) {
    Map<String, Object> all = new HashMap<>();
    all.put("request.timeout.ms", (int) TIMEOUT.toMillis() / 2);
    all.put("metadata.max.age.ms", TIMEOUT.toMillis());
    all.putAll(defaults);
    all.putAll(settings);
    all.putAll(required);
    return all;
  }

  private Admin admin() {
    return Admin.create(with(Map.of(), Map.of()));
  }

  KafkaProducer<String, byte[]> producer() {
    return new KafkaProducer<>(
        with(
            Map.of(
                "linger.ms",
                0,
                "buffer.memory",
                3L * FETCHED_BYTES,
                "max.block.ms",
                RelayRight.TERM.toMillis(),
                "delivery.timeout.ms",
                // Kafka's client refuses a value below the request timeout.
                (int) TIMEOUT.toMillis() / 2 + requestMillis()),
            Map.of("acks", "all")),
        new StringSerializer(),
        new ByteArraySerializer());
  }

  private int requestMillis() {
    Object chosen = settings.get("request.timeout.ms");
    return chosen == null ? (int) TIMEOUT.toMillis() / 2 : Integer.parseInt("" + chosen);
  }

  KafkaConsumer<String, byte[]> consumer(String group) {
    return new KafkaConsumer<>(
        with(
            Map.of(
                "session.timeout.ms", // A consumer silent for this long loses its partitions.
                SESSION_MILLIS,
                "partition.assignment.strategy", // All other partitions are read while one moves.
                CooperativeStickyAssignor.class.getName(),
                "heartbeat.interval.ms", // Moving a partition takes a few heartbeats.
                HEARTBEAT_MILLIS,
                "max.poll.interval.ms", // A busy consumer delays all others when one joins.
                (int) MAX_POLL_INTERVAL.toMillis(),
                "fetch.max.bytes",
                FETCHED_BYTES,
                "default.api.timeout.ms",
                (int) TIMEOUT.toMillis()),
            Map.of(
                "group.id",
                group,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "allow.auto.create.topics",
                false)),
        new StringDeserializer(),
        new ByteArrayDeserializer());
  }

  /**
   * Creates the control topic if it is missing, and returns its id. Another Kafka cluster may have
   * a topic with the same name, but never with the same id.
   */
  String createControl(long epoch) throws Exception {
    String topic = controlTopic(epoch);
    Map<String, String> configs = Map.of("retention.ms", "-1", "retention.bytes", "-1");
    try (Admin admin = admin()) {
      create(admin, topic, 1, configs);
      return admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
          .map(description -> "" + description.topicId())
          .collect(Collectors.joining());
    }
  }

  void create(long epoch, String service) throws Exception {
    createControl(epoch);
    try (Admin admin = admin()) {
      create(admin, topic(epoch, service), PARTITIONS, Map.of());
    }
  }

  /**
   * Kafka dates the messages, because it rejects those of a sender whose clock is far ahead. A new
   * topic exists a moment before Kafka knows its partitions.
   */
  private static void create(Admin admin, String topic, int partitions, Map<String, String> configs)
      throws Exception {
    Map<String, String> all = new HashMap<>(configs);
    all.put("cleanup.policy", "delete");
    all.put("message.timestamp.type", "LogAppendTime");
    NewTopic wanted = new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(all);
    int count = partitions(admin, topic);
    long until = System.nanoTime() + TIMEOUT.toNanos();
    while (count == 0 && System.nanoTime() - until < 0) {
      try {
        admin.createTopics(List.of(wanted)).all().get();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof TopicExistsException)) {
          throw e;
        }
        Thread.sleep(POLL_INTERVAL);
      }
      count = partitions(admin, topic);
    }
    if (count > 0 && count < partitions) {
      admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all().get();
    }
  }

  private static int partitions(Admin admin, String topic) throws Exception {
    try {
      return admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
          .mapToInt(description -> description.partitions().size())
          .sum();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return 0;
      }
      throw e;
    }
  }

  Set<String> services(long epoch) throws Exception {
    String prefix = topic(epoch, "");
    List<String> topics = names().filter(name -> name.startsWith(prefix)).toList();
    try (Admin admin = admin()) {
      return admin.describeTopics(topics).allTopicNames().get().values().stream()
          .filter(topic -> topic.partitions().size() >= PARTITIONS)
          .map(topic -> topic.name().substring(prefix.length()))
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /** Returns the newest epoch, even if no service has been started in it; 0 if there is none. */
  long newestEpoch() throws Exception {
    return newestEpoch("(\\..+)?");
  }

  /** Returns the newest epoch in which a service has been started, or 0 if there is none. */
  long newestUsedEpoch() throws Exception {
    return newestEpoch("\\..+");
  }

  private long newestEpoch(String suffix) throws Exception {
    Pattern topic = Pattern.compile("cutline\\.(\\d{1,18})" + suffix);
    return names()
        .map(topic::matcher)
        .filter(Matcher::matches)
        .mapToLong(name -> Long.parseLong(name.group(1)))
        .max()
        .orElse(0);
  }

  private Stream<String> names() throws Exception {
    try (Admin admin = admin()) {
      return admin.listTopics().names().get().stream();
    }
  }
}
