package cutline.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.backup.dump.TableLocks;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.Session;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A test's own database, topic and group, on servers that all tests share. Backups run with the
 * least privileges that the guide lists.
 */
final class Fixture {

  static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final AtomicInteger NUMBER = new AtomicInteger();
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final String SECURED =
      """
      listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECOND:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
      sasl.enabled.mechanisms=PLAIN
      listener.name.second.plain.sasl.jaas.config=%s user_reader="secret" user_restorer="secret";
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:ANONYMOUS
      log.retention.check.interval.ms=500
      log.cleaner.backoff.ms=200
      log.initial.task.delay.ms=0
      """
          .formatted(LOGIN);

  private static @Nullable PostgresCluster postgres;
  private static @Nullable KafkaCluster kafka;
  private static @Nullable Admin admin;

  /** The name of the database, the topic and the group. */
  final String name = "app%03d".formatted(NUMBER.incrementAndGet());

  final String copy = name + "_copy";
  final Path directory = PostgresCluster.scratch().resolve(name);
  final List<String> said = new CopyOnWriteArrayList<>();

  /** More keys for the configuration, each after a comma, and with single quotes. */
  String extra = "";

  private boolean hasTopics;

  Fixture() throws Exception {
    postgres().create(name);
    sql("CREATE TABLE sale (id integer); INSERT INTO sale VALUES (1)");
  }

  static void requireClientPrograms() {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
  }

  static synchronized PostgresCluster postgres() throws IOException {
    if (postgres == null) {
      postgres =
          new PostgresCluster(
              "wal_level = logical\nautovacuum = off\nfsync = off\nmax_replication_slots = 30");
    }
    return postgres;
  }

  static synchronized KafkaCluster kafka() throws Exception {
    if (kafka == null) {
      kafka = new KafkaCluster(1, SECURED);
      admin = Admin.create(Map.of("bootstrap.servers", kafka.address()));
      for (String user : List.of("reader", "restorer")) {
        allow(user, ResourceType.CLUSTER, "kafka-cluster", "DESCRIBE");
        allow(user, ResourceType.GROUP, "*", "DESCRIBE");
        allow(user, ResourceType.TOPIC, "*", "READ", "DESCRIBE_CONFIGS");
      }
      allow("restorer", ResourceType.GROUP, "*", "READ");
      allow("restorer", ResourceType.TOPIC, "*", "CREATE", "WRITE", "DELETE", "ALTER_CONFIGS");
      allow("restorer", ResourceType.TRANSACTIONAL_ID, "*", "WRITE");
    }
    return kafka;
  }

  static Admin admin() throws Exception {
    kafka();
    return requireNonNull(admin);
  }

  private static void allow(String user, ResourceType type, String resource, String... operations)
      throws Exception {
    for (String operation : operations) {
      acl(user, type, resource, operation, AclPermissionType.ALLOW);
    }
  }

  /** Closing the result removes the rule. */
  static AutoCloseable acl(
      String user,
      ResourceType type,
      String resource,
      String operation,
      AclPermissionType permission)
      throws Exception {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(type, resource, PatternType.LITERAL),
            new AccessControlEntry(
                "User:" + user, "*", AclOperation.valueOf(operation), permission));
    admin().createAcls(List.of(rule)).all().get();
    until(() -> !admin().describeAcls(rule.toFilter()).values().get().isEmpty());
    return () -> {
      admin().deleteAcls(List.of(rule.toFilter())).all().get();
      until(() -> admin().describeAcls(rule.toFilter()).values().get().isEmpty());
    };
  }

  static void until(Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .until(condition);
  }

  static String kafkaJson(String user) throws Exception {
    return """
    'kafka': {'bootstrap.servers': '127.0.0.1:%d', 'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': '%s username=%s password=secret;'}
    """
        .formatted(kafka().secondPort(), LOGIN, user);
  }

  static String json(Map<String, String> urls, String extra) {
    String databases =
        urls.entrySet().stream()
            .map(each -> "'%s': {'url': '%s'}".formatted(each.getKey(), each.getValue()))
            .collect(Collectors.joining(","));
    return "{'databases': {%s}%s}".formatted(databases, extra).replace('\'', '"');
  }

  static TableLocks locks(Session pin) {
    return new TableLocks(pin, new Exclusions(List.of(), List.of()), TIMEOUT, _ -> {});
  }

  static Session pin(Database database) throws BackupException {
    Session pin = Session.open(database);
    pin.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT");
    return pin;
  }

  static Configuration configuration(String url) throws BackupException {
    return Configuration.parse(json(Map.of("shop", url), ""));
  }

  String json(String database, String role, String user) throws Exception {
    String topics =
        hasTopics ? ", %s, 'topics': ['%s(_.*)?']".formatted(kafkaJson(user), name) : "";
    return json(Map.of("shop", postgres().url(database, role)), topics + extra);
  }

  Configuration source() throws Exception {
    return Configuration.parse(json(name, PostgresCluster.BACKUP, "reader"));
  }

  Backup take() throws Exception {
    return Backup.take(source(), directory, BackupMethod.DUMP, said::add);
  }

  /** Runs {@code action} once, between the cut and the saving. */
  Backup takeWith(Callable<?> action) throws Exception {
    FutureTask<?> once = new FutureTask<>(action);
    Backup backup =
        Backup.take(
            source(),
            directory,
            BackupMethod.DUMP,
            sentence -> {
              said.add(sentence);
              if (sentence.startsWith("Found a cut")) {
                once.run();
              }
            });
    once.get(0, TimeUnit.SECONDS);
    return backup;
  }

  Configuration target() throws Exception {
    return Configuration.parse(json(copy, PostgresCluster.SUPERUSER, "restorer"));
  }

  void restore(Backup backup) throws Exception {
    backup.restore(target(), Trust.SIGNED, said::add);
  }

  /** Restores the database and the topics, but leaves the restore unfinished. */
  void restoreAlmost(Backup backup) throws Exception {
    said.addAll(restoreUntil("Restored and verified", backup, target()));
  }

  /** Interrupts a restore when it says these words, and returns all that it has said. */
  static List<String> restoreUntil(String words, Backup backup, Configuration target) {
    List<String> said = new CopyOnWriteArrayList<>();
    Consumer<String> interrupt =
        sentence -> {
          said.add(sentence);
          if (sentence.contains(words)) {
            throw new IllegalStateException(words);
          }
        };
    assertThatThrownBy(() -> backup.restore(target, Trust.SIGNED, interrupt))
        .hasMessageEndingWith(words);
    return said;
  }

  /**
   * Asserts that {@code check} and {@code take} fail with the same words, and leave nothing behind.
   */
  void assertRefused(String... words) throws Exception {
    assertThat(Check.of(source(), BackupMethod.DUMP).failures())
        .anySatisfy(e -> assertThat(e).hasMessageContainingAll(words));
    assertThatThrownBy(this::take)
        .isInstanceOf(BackupException.class)
        .hasMessageContainingAll(words);
    assertThat(directory).isEmptyDirectory();
  }

  void assertRestoreRefused(Backup backup, String... words) throws Exception {
    assertThatThrownBy(() -> restore(backup))
        .isInstanceOf(BackupException.class)
        .hasMessageContainingAll(words);
    assertThat(sql("SELECT datname FROM pg_database")).doesNotContain(copy);
  }

  static Session session(String url) throws Exception {
    Database database = Database.parse("test", url);
    return new Session(database, Connections.open(database));
  }

  static List<String> sql(String url, String sql) throws Exception {
    try (Session session = session(url)) {
      return session.rows(sql).stream()
          .flatMap(row -> row.values().stream())
          .filter(Objects::nonNull)
          .toList();
    }
  }

  List<String> sql(String sql) throws Exception {
    return sql(postgres().url(name, PostgresCluster.OWNER), sql);
  }

  List<String> sqlInCopy(String sql) throws Exception {
    return sql(postgres().url(copy, PostgresCluster.OWNER), sql);
  }

  void createTopic(String topic, int partitions, Map<String, String> settings) throws Exception {
    hasTopics = true;
    admin()
        .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)))
        .all()
        .get();
    until(() -> admin().listTopics().names().get().contains(topic));
  }

  /** Also waits until the groups have lost their offsets in these topics. */
  static void deleteTopics(String prefix) throws Exception {
    List<String> topics =
        admin().listTopics().names().get().stream()
            .filter(topic -> topic.startsWith(prefix))
            .toList();
    admin().deleteTopics(topics).all().get();
    until(() -> Collections.disjoint(admin().listTopics().names().get(), topics));
    for (GroupListing group :
        admin().listGroups(ListGroupsOptions.forConsumerGroups()).all().get()) {
      until(() ->
          admin()
              .listConsumerGroupOffsets(group.groupId())
              .partitionsToOffsetAndMetadata()
              .get()
              .keySet()
              .stream()
              .noneMatch(partition -> topics.contains(partition.topic())));
    }
  }

  static KafkaProducer<String, String> producer(Map<String, ?> more) throws Exception {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", kafka().address());
    settings.put("max.in.flight.requests.per.connection", 1);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  static void send(String topic, String... values) throws Exception {
    try (var producer = producer(Map.of())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
      }
    }
  }

  static void commit(String group, String topic, int partition, long offset) throws Exception {
    admin()
        .alterConsumerGroupOffsets(
            group, Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  /** Like most consumers, this one also sees the records of aborted transactions. */
  static KafkaConsumer<String, String> consumer(String group) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            kafka().address(),
            "group.id",
            group,
            "enable.auto.commit",
            false,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            10);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  /** Returns the records that a group has yet to read. */
  static List<ConsumerRecord<String, String>> records(String group, String topic, int number)
      throws Exception {
    TopicPartition partition = new TopicPartition(topic, number);
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (var consumer = consumer(group)) {
      consumer.assign(List.of(partition));
      long end = requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(50)).forEach(records::add);
      }
    }
    return records;
  }

  static List<String> unread(String group, String topic) throws Exception {
    return records(group, topic, 0).stream().map(ConsumerRecord::value).toList();
  }
}
