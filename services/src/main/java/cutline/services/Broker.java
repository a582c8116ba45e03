package cutline.services;

import cutline.services.ServiceRow.RelayRight;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

final class Broker {

  /** Never change this number, because senders use it to choose a message's partition. */
  static final int PARTITIONS = 8;

  /** Longer than Kafka takes to replace a broker that has crashed. */
  static final Duration MAX_FAILOVER = Duration.ofSeconds(40);

  private static final int MAX_ATTEMPTS = 100;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Consumers must poll at least this often to keep their partitions. */
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(40);

  /** The shortest session timeout that brokers accept by default. */
  private static final int SESSION_MILLIS = 6_000;

  private static final int HEARTBEAT_MILLIS = 500;
  private static final int LINGER_MILLIS = 1;
  private static final int IMPATIENT_MILLIS = 50;
  private static final int PATIENT_MILLIS = 60_000;
  private static final int REQUEST_MILLIS = 5_000;

  /**
   * How many records may fail before a new producer must have connected. Confirmations reach this
   * limit within a minute.
   */
  static final int FAILURES_WHILE_CONNECTING = 100;

  /**
   * If one broker is offline, a new client must try another before the right to relay expires.
   * Kafka's client doubles this time after each failure.
   */
  private static final int CONNECT_MILLIS = 1_000;

  /** The handshakes of TLS and SASL count as part of connecting. */
  private static final int SECURE_CONNECT_MILLIS = 3_000;

  /** A fetch must arrive within {@link #REQUEST_MILLIS}, even over a slow network. */
  private static final int FETCHED_BYTES = 1 << 20;

  private final Map<String, Object> settings;
  private volatile String lastClusterId = "";

  /** The only cluster that new clients may use; empty if they may use any. */
  private volatile String ownClusterId = "";

  Broker(Map<String, ?> settings) {
    this.settings = Map.copyOf(settings);
  }

  /**
   * For commands, which run rarely: Kafka may take a minute to answer, unless {@code settings} say
   * otherwise. Services give up sooner, because they try again anyway.
   */
  static Broker patient(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>();
    all.put("default.api.timeout.ms", Math.max(PATIENT_MILLIS, shortTimeoutMillis(settings)));
    all.put("max.block.ms", shortTimeoutMillis(settings)); // The first broker may be offline.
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
    all.put("request.timeout.ms", REQUEST_MILLIS);
    all.put("metadata.max.age.ms", TIMEOUT.toMillis());
    Object protocol = Objects.requireNonNullElse(settings.get("security.protocol"), "PLAINTEXT");
    boolean isPlain = "PLAINTEXT".equalsIgnoreCase("" + protocol);
    all.put("socket.connection.setup.timeout.ms", isPlain ? CONNECT_MILLIS : SECURE_CONNECT_MILLIS);
    all.putAll(defaults);
    all.putAll(settings);
    all.putAll(required);
    return all;
  }

  /** Kafka's client refuses a value below the request timeout. */
  private static int shortTimeoutMillis(Map<String, ?> settings) {
    return REQUEST_MILLIS + millis(settings, "request.timeout.ms", REQUEST_MILLIS);
  }

  private static int millis(Map<String, ?> settings, String name, int fallback) {
    Object value = Objects.requireNonNullElse(settings.get(name), fallback);
    return (int) ConfigDef.parseType(name, "" + value, ConfigDef.Type.INT);
  }

  /** Returns how long a producer tries to send a record. */
  Duration deliveryTimeout() {
    return Duration.ofMillis(millis(settings, "delivery.timeout.ms", shortTimeoutMillis(settings)));
  }

  /** Returns a time within which a healthy consumer sends several heartbeats. */
  Duration heartbeatCheckInterval() {
    return Duration.ofMillis(4L * millis(settings, "session.timeout.ms", SESSION_MILLIS));
  }

  /** Returns a time within which a healthy group finishes a rebalance. */
  Duration maxRebalance() {
    int poll = millis(settings, "max.poll.interval.ms", (int) MAX_POLL_INTERVAL.toMillis());
    return heartbeatCheckInterval().plusMillis(poll);
  }

  private Map<String, ?> shortTimeout() {
    return Map.of("default.api.timeout.ms", shortTimeoutMillis(settings));
  }

  /**
   * Throws if a producer can't reconnect, so that another instance can take over. A password or
   * certificate may have expired, or a firewall may block new connections. This instance's other
   * connections keep working, and the producer reports only timeouts.
   */
  static void requireConnection(Producer<String, byte[]> producer) {
    var metrics = producer.metrics(); // Rates cover about the last minute.
    if (!isPositive(metrics, "record-error-rate")) {
      return;
    }
    if (isPositive(metrics, "failed-authentication-rate")) {
      throw new AuthenticationException(
          "Kafka refused this instance's login: check its password or certificate");
    }
    boolean isNew =
        !isPositive(metrics, "response-total")
            && value(metrics, "record-error-total") <= FAILURES_WHILE_CONNECTING;
    if (!isNew && !isPositive(metrics, "response-rate")) {
      throw new TimeoutException("this instance can't reconnect to Kafka");
    }
  }

  static boolean isPositive(Map<?, ? extends Metric> metrics, String name) {
    return value(metrics, name) > 0;
  }

  /** Returns the highest value of the metrics with a name, or 0 if none is positive. */
  static double value(Map<?, ? extends Metric> metrics, String name) {
    return metrics.values().stream()
        .filter(each -> each.metricName().name().equals(name))
        .mapToDouble(each -> (double) each.metricValue())
        .filter(value -> value > 0) // Leaves out NaN.
        .max()
        .orElse(0);
  }

  Admin admin() {
    return Admin.create(with(Map.of(), Map.of()));
  }

  <T> T ask(Function<Admin, Future<T>> question) throws Exception {
    return ask(Map.of(), question);
  }

  private <T> T ask(Map<String, ?> defaults, Function<Admin, Future<T>> question) throws Exception {
    Map<String, Object> all = with(defaults, Map.of());
    long millis = millis(all, "default.api.timeout.ms", PATIENT_MILLIS);
    Admin admin = Admin.create(all);
    try { // The client's own timeout should come first, but it is late if the clock is set back.
      return question
          .apply(admin)
          .get(millis + shortTimeoutMillis(settings), TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.TimeoutException e) {
      throw new ExecutionException(new TimeoutException("Kafka did not answer in time"));
    } finally {
      admin.close(Duration.ZERO); // After an interrupt, don't wait for the answer.
    }
  }

  private void change(Function<Admin, Future<Void>> request) throws Exception {
    String own = ownClusterId;
    if (!own.isEmpty() && !own.equals(clusterId())) {
      throw ClusterGuard.rerouted();
    }
    ask(request);
  }

  KafkaProducer<String, byte[]> producer() {
    return producer(0, Map.of("acks", "all"));
  }

  /** Returns a producer that waits a moment, so that a batch of records takes only one request. */
  KafkaProducer<String, byte[]> batchProducer() {
    return producer(LINGER_MILLIS, Map.of("acks", "all"));
  }

  /**
   * Returns a producer that fails quickly if a topic is unknown, instead of blocking its caller.
   */
  KafkaProducer<String, byte[]> impatientProducer() {
    return producer(LINGER_MILLIS, Map.of("acks", "all", "max.block.ms", IMPATIENT_MILLIS));
  }

  private KafkaProducer<String, byte[]> producer(int lingerMillis, Map<String, ?> required) {
    Map<String, Object> defaults = new HashMap<>(Map.of("linger.ms", lingerMillis));
    defaults.put("buffer.memory", 3L * Relay.MAX_UNACKNOWLEDGED);
    defaults.put("max.block.ms", RelayRight.TERM.toMillis());
    defaults.put("delivery.timeout.ms", shortTimeoutMillis(settings));
    return guard().producer(with(defaults, required));
  }

  /** Returns a consumer without a group, which works even if Kafka's coordinators are offline. */
  KafkaConsumer<String, byte[]> consumer() {
    return consumer(Map.of());
  }

  KafkaConsumer<String, byte[]> consumer(String group) {
    return consumer(Map.of("group.id", group));
  }

  /**
   * Returns a consumer whose fetches don't wait for new records. A waiting fetch would delay the
   * consumer's next request.
   */
  KafkaConsumer<String, byte[]> impatientConsumer() {
    return consumer(Map.of("fetch.max.wait.ms", 0, "max.poll.records", 500));
  }

  private KafkaConsumer<String, byte[]> consumer(Map<String, ?> own) {
    Map<String, Object> defaults = new HashMap<>(Map.of("fetch.max.bytes", FETCHED_BYTES));
    defaults.putAll(shortTimeout());
    // A consumer that is silent for this long loses its partitions.
    defaults.put("session.timeout.ms", SESSION_MILLIS);
    // Moving a partition takes a few heartbeats. Meanwhile, all other partitions are read.
    defaults.put("heartbeat.interval.ms", HEARTBEAT_MILLIS);
    defaults.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    defaults.put("metrics.sample.window.ms", 2_000); // See ControlTopic.requireBroker.
    // A busy consumer delays all others when one joins.
    defaults.put("max.poll.interval.ms", (int) MAX_POLL_INTERVAL.toMillis());
    Map<String, Object> required = new HashMap<>(own);
    required.putIfAbsent("group.id", null);
    required.put("group.protocol", "classic"); // The other protocol rejects these defaults.
    required.put("enable.auto.commit", false);
    required.put("auto.offset.reset", "earliest");
    required.put("allow.auto.create.topics", false);
    return guard().consumer(with(defaults, required));
  }

  private ClusterGuard guard() {
    return new ClusterGuard(ownClusterId, () -> lastClusterId = "");
  }

  /**
   * Creates the control topic if it is missing, and returns its id. Another Kafka cluster may have
   * a topic with the same name, but never with the same id.
   */
  String createControl(long epoch) throws Exception {
    return id(
        create(controlTopic(epoch), 1, Map.of("retention.ms", "-1", "retention.bytes", "-1")));
  }

  /**
   * Throws if the cluster has no topic ids, because a service wouldn't notice that the control
   * topic was deleted and created again.
   */
  static String id(TopicDescription topic) {
    if (Uuid.ZERO_UUID.equals(topic.topicId())) {
      throw new IllegalStateException(
          "this Kafka cluster has no topic ids: use Kafka 2.8 or later, and don't set inter.broker.protocol.version to an older version");
    }
    return "" + topic.topicId();
  }

  /** Returns the control topic's id; an empty string if the topic is missing. */
  String controlId(long epoch) throws Exception {
    return ask(shortTimeout(), admin -> controlId(admin, epoch));
  }

  String clusterId() throws Exception {
    String id = "" + ask(shortTimeout(), admin -> admin.describeCluster().clusterId());
    lastClusterId = id;
    return id;
  }

  boolean isRebalancing(String group) throws Exception {
    var found = ask(shortTimeout(), admin -> admin.describeConsumerGroups(List.of(group)).all());
    GroupState state = Objects.requireNonNull(found.get(group)).groupState();
    return state == GroupState.PREPARING_REBALANCE || state == GroupState.COMPLETING_REBALANCE;
  }

  /**
   * Ties new clients to a cluster, or to none if {@code id} is empty. Returns whether Kafka's
   * address leads there.
   */
  boolean expectCluster(String id) throws Exception {
    ownClusterId = id;
    return id.isEmpty() || id.equals(lastClusterId) || id.equals(clusterId());
  }

  static CompletableFuture<String> controlId(Admin admin, long epoch) {
    String name = controlTopic(epoch);
    return admin
        .describeTopics(List.of(name))
        .allTopicNames()
        .toCompletionStage()
        .toCompletableFuture()
        .thenApply(found -> id(Objects.requireNonNull(found.get(name))))
        .exceptionallyCompose(e ->
            e.getCause() instanceof UnknownTopicOrPartitionException
                ? CompletableFuture.completedFuture("")
                : CompletableFuture.failedFuture(e));
  }

  void create(long epoch, String service) throws Exception {
    createControl(epoch);
    create(topic(epoch, service), PARTITIONS, Map.of());
  }

  /**
   * Kafka dates the messages, because it rejects those of a sender whose clock is far ahead. A new
   * topic exists a moment before Kafka knows its partitions.
   */
  private TopicDescription create(String topic, int partitions, Map<String, String> configs)
      throws Exception {
    Map<String, String> all = new HashMap<>(configs);
    all.put("cleanup.policy", "delete");
    all.put("message.timestamp.type", "LogAppendTime");
    NewTopic wanted = new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(all);
    for (int attempt = 1; ; attempt++) {
      try {
        TopicDescription found = describe(List.of(topic)).findAny().orElseThrow();
        if (found.partitions().size() < partitions) {
          change(admin ->
              admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all());
        }
        return found;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof UnknownTopicOrPartitionException) || attempt > MAX_ATTEMPTS) {
          throw e;
        }
      }
      try {
        change(admin -> admin.createTopics(List.of(wanted)).all());
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof TopicExistsException)) {
          throw e;
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private Stream<TopicDescription> describe(List<String> topics) throws Exception {
    return ask(admin -> admin.describeTopics(topics).allTopicNames()).values().stream();
  }

  Set<String> services(long epoch) throws Exception {
    String prefix = topic(epoch, "");
    return describe(names().filter(name -> name.startsWith(prefix)).toList())
        .filter(topic -> topic.partitions().size() >= PARTITIONS)
        .map(topic -> topic.name().substring(prefix.length()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the newest epoch, or 0. With {@code isUsed}, a service must have started in it. */
  long newestEpoch(boolean isUsed) throws Exception {
    Pattern topic = Pattern.compile("cutline\\.(\\d{1,18})(\\..+)" + (isUsed ? "" : "?"));
    return names()
        .map(topic::matcher)
        .filter(Matcher::matches)
        .mapToLong(name -> Long.parseLong(name.group(1)))
        .max()
        .orElse(0);
  }

  private Stream<String> names() throws Exception {
    return ask(admin -> admin.listTopics().names()).stream();
  }
}
