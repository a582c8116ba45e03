package cutline.services;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/** A branch that survives crashes in the usual way: with an outbox, and by ignoring duplicates. */
public final class BranchService implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final int MAX_AMOUNT = 100;

  private static final String PAY =
      """
      WITH debit AS (UPDATE account SET balance = balance - ? WHERE id = ? AND balance >= ? RETURNING id)
      INSERT INTO outbox SELECT gen_random_uuid(), ?, ? FROM debit
      """;
  private static final String CREDIT =
      """
      WITH fresh AS (INSERT INTO received VALUES (?) ON CONFLICT DO NOTHING RETURNING id)
      UPDATE account SET balance = balance + ? WHERE id = ? AND EXISTS (SELECT FROM fresh)
      """;

  /**
   * How fast a branch works.
   *
   * @param tellers the number of threads that pay
   * @param interval the mean time between two payments of one teller
   * @param delay how long the branch waits before it credits a batch of transfers
   */
  public record Pace(int tellers, Duration interval, Duration delay) {}

  private interface Job {
    void run(Connection database) throws SQLException, ExecutionException, InterruptedException;
  }

  private final ServiceBank bank;
  private final String name;
  private final Pace pace;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean isOpen = true;

  /** Starts the branch. */
  public BranchService(ServiceBank bank, String name, Pace pace) {
    this(bank, name, pace, true);
  }

  /** Unless the branch {@code relays} its outbox to Kafka, another program has to. */
  public BranchService(ServiceBank bank, String name, Pace pace, boolean relays) {
    this.bank = bank;
    this.name = name;
    this.pace = pace;
    for (int i = 0; i < pace.tellers(); i++) {
      start(this::pay);
    }
    if (relays) {
      start(this::relay);
    }
    start(this::receive);
  }

  private void start(Job job) {
    threads.execute(() -> {
      while (isOpen) {
        try (Connection database = bank.connect(name)) {
          job.run(database);
        } catch (SQLException | KafkaException | ExecutionException | InterruptedException e) {
          System.getLogger(name).log(System.Logger.Level.DEBUG, "starting again", e);
          LockSupport.parkNanos(RETRY_DELAY.toNanos());
        }
      }
    });
  }

  private void pay(Connection database) throws SQLException {
    List<String> others =
        bank.urls().keySet().stream().filter(other -> !other.equals(name)).toList();
    Random random = ThreadLocalRandom.current();
    while (isOpen) {
      long amount = random.nextLong(MAX_AMOUNT) + 1;
      execute(
          database,
          PAY,
          amount,
          anyAccount(),
          amount,
          others.get(random.nextInt(others.size())),
          amount);
      LockSupport.parkNanos((long) (pace.interval().toNanos() * random.nextExponential()));
    }
  }

  /** Deletes a transfer from the outbox only after Kafka has acknowledged it. */
  private void relay(Connection database)
      throws SQLException, ExecutionException, InterruptedException {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", bank.kafka(), "acks", "all", "linger.ms", 0);
    try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        PreparedStatement outbox =
            database.prepareStatement("SELECT id, receiver, amount FROM outbox LIMIT 500")) {
      while (isOpen) {
        Map<String, Future<?>> sent = new HashMap<>();
        for (ResultSet row = outbox.executeQuery(); row.next(); ) {
          sent.put(
              row.getString(1),
              producer.send(
                  new ProducerRecord<>(
                      ServiceBank.topic(row.getString(2)), row.getString(1), row.getString(3))));
        }
        for (Future<?> acknowledgment : sent.values()) {
          acknowledgment.get();
        }
        if (!sent.isEmpty()) {
          execute(
              database,
              "DELETE FROM outbox WHERE id = ANY (?)",
              database.createArrayOf("text", sent.keySet().toArray()));
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  /** Commits offsets only after the money has been credited. */
  private void receive(Connection database) throws SQLException, InterruptedException {
    try (KafkaConsumer<String, String> consumer = bank.consumer(name)) {
      consumer.subscribe(List.of(ServiceBank.topic(name)));
      while (isOpen) {
        ConsumerRecords<String, String> records = consumer.poll(RETRY_DELAY);
        if (!records.isEmpty()) {
          Thread.sleep(pace.delay());
          for (ConsumerRecord<String, String> record : records) {
            Transfer transfer = Transfer.of(record);
            execute(database, CREDIT, transfer.id(), transfer.amount(), anyAccount());
          }
          consumer.commitSync();
        }
      }
    }
  }

  private static int anyAccount() {
    return ThreadLocalRandom.current().nextInt(ServiceBank.ACCOUNTS);
  }

  private static void execute(Connection database, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = database.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.execute();
    }
  }

  @Override
  public void close() {
    isOpen = false;
    threads.close();
  }
}
