package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Configuration;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** The clients of one Kafka cluster. Nothing connects until it is used, so Kafka is optional. */
public final class Kafka implements AutoCloseable {

  /** Kafka's own default, which is long enough for another broker to take over. */
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The offset of a group that has never committed one for a partition. */
  static final long NO_OFFSET = -1;

  /**
   * What a group has committed for a partition.
   *
   * @param metadata the text that a consumer may commit with its offset; usually empty
   */
  public record Commit(long offset, String metadata) {}

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Pattern MISSING_CLASS =
      Pattern.compile("could not be found|No LoginModule found");

  private final Map<String, String> settings;
  private @Nullable Admin admin;

  public Kafka(Configuration configuration) {
    settings = configuration.kafka();
  }

  /** Returns the user's settings with {@code overrides}, on which correctness depends. */
  public Map<String, Object> settings(Map<String, ?> overrides) {
    Map<String, Object> all = new HashMap<>();
    all.put("client.id", "cutline");
    all.put("default.api.timeout.ms", (int) TIMEOUT.toMillis());
    all.put("request.timeout.ms", (int) TIMEOUT.toMillis() / 2);
    all.put("enable.metrics.push", false);
    all.put("metric.reporters", "");
    all.put("compression.type", "gzip"); // The only codec that every client can read.
    // Lets any setting contain ${env:NAME} or ${directory:PATH:FILE}.
    all.put("config.providers", "env,directory");
    all.put("config.providers.env.class", EnvVarConfigProvider.class.getName());
    all.put("config.providers.directory.class", DirectoryConfigProvider.class.getName());
    all.putAll(settings);
    all.remove("group.id");
    all.putAll(overrides);
    return all;
  }

  public synchronized Admin admin() throws BackupException {
    try {
      if (admin == null) {
        admin = Admin.create(settings(Map.of()));
      }
      return admin;
    } catch (KafkaException e) {
      String reason = String.valueOf(rootCause(e).getMessage());
      String remedy =
          MISSING_CLASS.matcher(reason).find()
              ? " (name the jars of a plug-in in CUTLINE_CLASSPATH)"
              : "";
      throw BackupException.refused("the \"kafka\" settings are invalid: " + reason + remedy);
    }
  }

  DescribeClusterResult cluster() throws BackupException {
    return admin().describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
  }

  public String clusterId() throws BackupException, InterruptedException {
    return get(cluster().clusterId(), "Describe on the cluster");
  }

  /** Waits for a result. {@code acl}, such as "Read on topic orders", is named if it is missing. */
  public <T extends @Nullable Object> T get(Future<T> result, String acl)
      throws BackupException, InterruptedException {
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof AuthorizationException ? lacks(acl) : failed(e);
    }
  }

  static BackupException lacks(String acl) {
    return new BackupException(
        Kind.REFUSED, "Kafka's user needs the ACL " + acl, new AuthorizationException(acl));
  }

  public BackupException failed(Exception e) {
    Throwable cause = rootCause(e);
    String where = "Kafka at " + settings.get("bootstrap.servers");
    return switch (cause) {
      case TimeoutException _ ->
          new BackupException(
              Kind.SERVER,
              "%s %s (%s)".formatted(where, explainTimeout(), cause.getMessage()),
              cause);
      case InvalidConfigurationException _, ConfigException _ ->
          new BackupException(Kind.REFUSED, where + ": " + cause.getMessage(), cause);
      default -> new BackupException(Kind.SERVER, where + ": " + cause.getMessage(), cause);
    };
  }

  private String explainTimeout() {
    return AdvertisedBrokers.findUnreachable(settings(Map.of()))
        .map(
            "answers, but advertises a broker at %s, which doesn't: if that broker is running, correct its advertised.listeners, or run Cutline where it can reach that address"
                ::formatted)
        .orElse("doesn't answer: check the brokers and the \"kafka\" settings");
  }

  private static Throwable rootCause(Throwable e) {
    return e.getCause() == null ? e : rootCause(e.getCause());
  }

  public Set<String> topicNames() throws BackupException, InterruptedException {
    return new TreeSet<>(get(admin().listTopics().names(), "Describe on the topics"));
  }

  Map<String, TopicDescription> describe(Collection<String> topics)
      throws BackupException, InterruptedException {
    var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    return get(
        admin().describeTopics(topics, options).allTopicNames(),
        "Describe on the topics " + topics);
  }

  /** Some brokers don't report ACLs. In that case, the operation itself fails later. */
  static boolean allows(@Nullable Set<AclOperation> allowed, AclOperation operation) {
    return allowed == null || allowed.contains(operation);
  }

  public Config config(String topic) throws BackupException, InterruptedException {
    return config(new ConfigResource(ConfigResource.Type.TOPIC, topic));
  }

  Config config(ConfigResource resource) throws BackupException, InterruptedException {
    String acl =
        "DescribeConfigs on %s %s"
            .formatted(resource.type().name().toLowerCase(Locale.ROOT), resource.name());
    return requireNonNull(get(admin().describeConfigs(List.of(resource)).all(), acl).get(resource));
  }

  public List<TopicPartition> partitions(Collection<String> topics)
      throws BackupException, InterruptedException {
    return describe(topics).values().stream()
        .flatMap(topic -> partitions(topic.name(), topic.partitions().size()).stream())
        .toList();
  }

  public static List<TopicPartition> partitions(String topic, int count) {
    return IntStream.range(0, count).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions)
      throws BackupException, InterruptedException {
    return offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
  }

  public Map<TopicPartition, Long> lastStableOffsets(Collection<TopicPartition> partitions)
      throws BackupException, InterruptedException {
    return offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
  }

  public Map<TopicPartition, Long> highWatermarks(Collection<TopicPartition> partitions)
      throws BackupException, InterruptedException {
    return offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
  }

  private Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, OffsetSpec which, IsolationLevel isolation)
      throws BackupException, InterruptedException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    if (!partitions.isEmpty()) {
      var request =
          partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> which));
      get(
              admin().listOffsets(request, new ListOffsetsOptions(isolation)).all(),
              "Describe on the topics")
          .forEach((partition, info) -> offsets.put(partition, info.offset()));
    }
    return offsets;
  }

  /**
   * Returns the groups' offsets, but leaves out those that an open transaction is about to change.
   */
  public Map<String, Map<TopicPartition, Commit>> stableOffsets(
      Map<String, List<TopicPartition>> groups) throws BackupException, InterruptedException {
    Map<String, ListConsumerGroupOffsetsSpec> request = new HashMap<>();
    groups.forEach((group, partitions) ->
        request.put(group, new ListConsumerGroupOffsetsSpec().topicPartitions(partitions)));
    Map<String, Map<TopicPartition, Commit>> offsets = new HashMap<>();
    if (!groups.isEmpty()) {
      var result =
          admin()
              .listConsumerGroupOffsets(
                  request, new ListConsumerGroupOffsetsOptions().requireStable(true));
      for (String group : groups.keySet()) {
        Map<TopicPartition, Commit> own = new HashMap<>();
        get(result.partitionsToOffsetAndMetadata(group), "Describe on group " + group)
            .forEach((partition, offset) ->
                own.put(
                    partition,
                    offset == null
                        ? new Commit(NO_OFFSET, "")
                        : new Commit(offset.offset(), offset.metadata())));
        offsets.put(group, own);
      }
    }
    return offsets;
  }

  interface Poll<T> {
    @Nullable T result() throws BackupException, InterruptedException;
  }

  /** Polls until there is a result. */
  public static <T> T await(String otherwise, Poll<T> poll)
      throws BackupException, InterruptedException {
    for (long start = System.nanoTime();
        System.nanoTime() - start < TIMEOUT.toNanos();
        Thread.sleep(POLL_INTERVAL)) {
      try {
        T result = poll.result();
        if (result != null) {
          return result;
        }
      } catch (BackupException e) { // Not every broker knows a new topic at once.
        requireUnknownPartition(e);
      }
    }
    throw new BackupException(Kind.SERVER, otherwise);
  }

  static void requireUnknownPartition(BackupException e) throws BackupException {
    if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
      throw e;
    }
  }

  @Override
  public synchronized void close() {
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
  }
}
