package cutline.services;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A bank whose branches each have a database, a topic for incoming transfers, and a consumer group.
 *
 * @param urls each branch's JDBC URL
 * @param kafka the value for {@code bootstrap.servers}
 */
public record ServiceBank(SortedMap<String, String> urls, String kafka) {

  static final int ACCOUNTS = 1_000;
  private static final long OPENING_BALANCE = 1_000;
  private static final int PARTITIONS = 2;
  private static final String TABLES =
      """
      CREATE TABLE account (id integer PRIMARY KEY, balance bigint NOT NULL);
      CREATE TABLE outbox (id text PRIMARY KEY, receiver text NOT NULL, amount bigint NOT NULL);
      CREATE TABLE received (id text PRIMARY KEY);
      INSERT INTO account SELECT generate_series(0, %s), %s
      """
          .formatted(ACCOUNTS - 1, OPENING_BALANCE);

  /** The running branches. */
  public record Running(List<BranchService> branches) implements AutoCloseable {
    @Override
    public void close() {
      branches.parallelStream().forEach(BranchService::close);
    }
  }

  public static String topic(String branch) {
    return "transfers-" + branch;
  }

  public static String group(String branch) {
    return "branch-" + branch;
  }

  /** Returns the dollars that the bank must always have. */
  public long total() {
    return urls.size() * OPENING_BALANCE * ACCOUNTS;
  }

  /** Creates the tables, the topics and the groups. */
  public void create() throws SQLException, ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
      for (String branch : urls.keySet()) {
        admin
            .createTopics(
                List.of(new NewTopic(topic(branch), Optional.of(PARTITIONS), Optional.empty())))
            .all()
            .get();
        try (Connection database = connect(branch);
            Statement statement = database.createStatement();
            var consumer = consumer(branch)) {
          statement.execute(TABLES);
          consumer.commitSync(
              partitions(branch).stream()
                  .collect(Collectors.toMap(each -> each, _ -> new OffsetAndMetadata(0))));
        }
      }
    }
  }

  public Running start(BranchService.Pace pace) {
    return new Running(
        urls.keySet().stream().map(name -> new BranchService(this, name, pace)).toList());
  }

  /** Counts the money. The result is exact only if no branch is running. */
  public Audit audit() throws SQLException, InterruptedException {
    List<Transfer> unread = new ArrayList<>();
    for (String branch : urls.keySet()) {
      try (var consumer = consumer(branch)) {
        consumer.assign(partitions(branch));
        consumer
            .endOffsets(partitions(branch))
            .forEach((partition, end) -> {
              while (consumer.position(partition) < end) {
                consumer
                    .poll(Duration.ofMillis(50))
                    .forEach(record -> unread.add(Transfer.of(record)));
              }
            });
      }
    }
    return audit(unread, Duration.ZERO);
  }

  /** Counts the money in separate backups of the databases, which are taken {@code gap} apart. */
  public Audit auditSeparately(Duration gap) throws SQLException, InterruptedException {
    return audit(List.of(), gap);
  }

  private Audit audit(List<Transfer> unread, Duration gap)
      throws SQLException, InterruptedException {
    Map<String, Connection> databases = new TreeMap<>();
    try {
      for (String branch : urls.keySet()) {
        Connection database = connect(branch);
        databases.put(branch, database);
        database.createStatement().execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT");
        Thread.sleep(gap);
      }
      return Audit.of(databases, unread);
    } finally {
      for (Connection database : databases.values()) {
        database.close();
      }
    }
  }

  public Connection connect(String branch) throws SQLException {
    return DriverManager.getConnection(urls.get(branch));
  }

  KafkaConsumer<String, String> consumer(String branch) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            kafka,
            "group.id",
            group(branch),
            "enable.auto.commit",
            false,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            100,
            "session.timeout.ms",
            6_000,
            "heartbeat.interval.ms",
            1_000);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private static List<TopicPartition> partitions(String branch) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(i -> new TopicPartition(topic(branch), i))
        .toList();
  }
}
