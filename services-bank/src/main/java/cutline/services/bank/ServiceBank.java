package cutline.services.bank;

import cutline.servers.PostgresCluster;
import cutline.services.Message;
import cutline.services.MessageHandler;
import cutline.services.Service;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;

/**
 * A bank whose branches are services, each with its own database. Clients keep transferring money
 * between the branches.
 */
public final class ServiceBank implements AutoCloseable {

  /** The number of accounts in each service. Account ids start at 1. */
  public static final int ACCOUNTS = 10_000;

  private static final long INITIAL_BALANCE = 100;
  private static final int MAX_AMOUNT = 100;
  private static final int MAX_UNCONFIRMED = 5_000;

  /** How many transfers a client makes between checks of {@link #MAX_UNCONFIRMED}. */
  private static final int CHECK_INTERVAL = 100;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private static final String GRANTS =
      """
      GRANT USAGE ON SCHEMA cutline TO %1$s;
      GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO %1$s;
      GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA cutline TO %1$s, %2$s;
      RESET ROLE
      """
          .formatted(PostgresCluster.SERVICE, PostgresCluster.BACKUP);

  private static final System.Logger LOG = System.getLogger(ServiceBank.class.getName());

  private final SortedMap<String, DataSource> databases;
  private final Map<String, String> kafka;
  private final Map<String, List<Service>> instances = new ConcurrentHashMap<>();
  private final List<Thread> clients = new ArrayList<>();
  private final Load load = new Load();
  private boolean isBatched;

  public ServiceBank(SortedMap<String, DataSource> databases, Map<String, String> kafka) {
    this.databases = databases;
    this.kafka = kafka;
  }

  public static SortedMap<String, DataSource> databases(
      PostgresCluster postgres, String prefix, int services) throws SQLException {
    SortedMap<String, DataSource> databases = new TreeMap<>();
    for (int i = 0; i < services; i++) {
      postgres.create(prefix + i);
      databases.put("bank" + i, postgres.database(prefix + i));
    }
    return databases;
  }

  public ServiceBank open() throws SQLException, IOException {
    for (DataSource database : databases.values()) {
      try (Connection connection = database.getConnection();
          InputStream file =
              Objects.requireNonNull(Service.class.getResourceAsStream("V1__cutline.sql"))) {
        Sql.update(connection, "SET ROLE " + PostgresCluster.OWNER);
        Sql.update(connection, new String(file.readAllBytes(), StandardCharsets.UTF_8));
        Sql.update(
            connection, "CREATE TABLE account (id integer PRIMARY KEY, balance bigint NOT NULL)");
        Sql.update(
            connection,
            "INSERT INTO account SELECT i, ? FROM generate_series(1, ?) i",
            INITIAL_BALANCE,
            ACCOUNTS);
        Sql.update(connection, GRANTS);
      }
    }
    return this;
  }

  /** Sets whether instances that start from now on handle their messages in batches. */
  public void useBatches(boolean isBatched) {
    this.isBatched = isBatched;
  }

  public long total() {
    return INITIAL_BALANCE * ACCOUNTS * databases.size();
  }

  public Load load() {
    return load;
  }

  public void start(int instancesEach, Duration pause) throws Exception {
    load.pause(pause);
    for (String service : databases.keySet()) {
      List<String> others = databases.keySet().stream().filter(o -> !o.equals(service)).toList();
      for (int i = 0; i < instancesEach; i++) {
        Service instance = start(service);
        clients.add(
            Thread.ofPlatform()
                .daemon()
                .name(service + "-client")
                .start(() -> pay(instance, database(service), others, load)));
      }
    }
  }

  /** Starts an instance of a service, without a client. */
  public Service start(String service) throws Exception {
    Service instance = instance(service, database(service), kafka, isBatched);
    instances.computeIfAbsent(service, unknown -> new CopyOnWriteArrayList<>()).add(instance);
    return instance;
  }

  /** Stops all instances of a service, but not its clients. */
  public void stop(String service) {
    List<Service> running = Objects.requireNonNull(instances.remove(service));
    running.forEach(Service::close);
  }

  private DataSource database(String service) {
    return Objects.requireNonNull(databases.get(service));
  }

  static Service instance(
      String name, DataSource database, Map<String, String> kafka, boolean isBatched)
      throws Exception {
    MessageHandler handler = ServiceBank::receive;
    return Service.start(
        name, database, kafka, isBatched ? MessageHandler.batched(handler) : handler);
  }

  private static void receive(Connection connection, String sender, Message message)
      throws SQLException {
    Sql.update(
        connection,
        "UPDATE account SET balance = balance + ? WHERE id = ?",
        Long.parseLong(new String(message.payload(), StandardCharsets.UTF_8)),
        anyAccount());
  }

  private static int anyAccount() {
    return ThreadLocalRandom.current().nextInt(ACCOUNTS) + 1;
  }

  static void pay(Service service, DataSource database, List<String> others, Load load) {
    while (!load.isOver) {
      try (Connection connection = database.getConnection()) {
        connection.setAutoCommit(false);
        for (int i = 1; !load.isOver; i++) {
          long start = System.nanoTime();
          if (transfer(connection, others)) {
            load.committed(System.nanoTime() - start);
          }
          if (load.pause.isPositive()) {
            Thread.sleep(load.pause);
          }
          if (i % CHECK_INTERVAL == 0) {
            while (!load.isOver && service.status().unconfirmed() > MAX_UNCONFIRMED) {
              Thread.sleep(POLL_INTERVAL);
            }
          }
        }
      } catch (Exception e) {
        LOG.log(System.Logger.Level.DEBUG, "a client is reconnecting after an error", e);
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  private static boolean transfer(Connection connection, List<String> others) throws SQLException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    long amount = random.nextLong(1, MAX_AMOUNT);
    boolean isPaid =
        Sql.update(
                connection,
                "UPDATE account SET balance = balance - ? WHERE id = ? AND balance >= ?",
                amount,
                anyAccount(),
                amount)
            > 0;
    if (isPaid) {
      String text = "" + amount;
      Service.send(
          connection,
          others.get(random.nextInt(others.size())),
          new Message("transfer", text, text.getBytes(StandardCharsets.UTF_8)));
    }
    connection.commit();
    return isPaid;
  }

  public void awaitMoney(Duration timeout) throws Exception {
    await(timeout, "SELECT count(DISTINCT sender) FROM cutline.received", databases.size() - 1);
  }

  /** Adds up the balances one database at a time, as separate backups would. */
  public long readOneByOne(Duration pause) throws Exception {
    BankState state = BankState.read(databases, (service, connection) -> Thread.sleep(pause));
    return state.total() - state.inFlight();
  }

  /** Stops the clients and waits until all their transfers have arrived. */
  public BankState settle(Duration timeout) throws Exception {
    stopClients();
    await(timeout, "SELECT count(*) FROM cutline.outbox", 0);
    return state();
  }

  /**
   * Makes a transfer. Returns the time from the sender's commit to the receiver's, in nanoseconds.
   */
  public long timeTransfer() throws SQLException {
    String received = "SELECT coalesce(sum(number), 0) FROM cutline.received";
    try (Connection from = databases.firstEntry().getValue().getConnection();
        Connection to = databases.lastEntry().getValue().getConnection()) {
      from.setAutoCommit(false);
      long before = Sql.number(to, received);
      while (!transfer(from, List.of(databases.lastKey()))) {
        // The account had too little money, so try another account.
      }
      long committed = System.nanoTime();
      while (Sql.number(to, received) == before) {
        Thread.onSpinWait();
      }
      return System.nanoTime() - committed;
    }
  }

  /**
   * Lets the last service receive {@code messages} messages that are all sent at once. Returns how
   * many it receives per second, after one of its instances has been closed.
   */
  public double receiveBacklog(int messages, Duration timeout) throws Exception {
    Objects.requireNonNull(instances.get(databases.lastKey())).removeLast().close();
    try (Connection sender = databases.firstEntry().getValue().getConnection()) {
      sender.setAutoCommit(false);
      for (int i = 0; i < messages; i++) {
        byte[] dollar = "1".getBytes(StandardCharsets.UTF_8);
        Service.send(sender, databases.lastKey(), new Message("transfer", "" + i, dollar));
      }
      sender.commit();
    }
    long start = System.nanoTime();
    await(timeout, "SELECT count(*) FROM cutline.outbox", 0);
    return messages * 1e9 / (System.nanoTime() - start);
  }

  private void await(Duration timeout, String sql, long number) throws Exception {
    long start = System.nanoTime();
    for (DataSource database : databases.values()) {
      try (Connection connection = database.getConnection()) {
        while (Sql.number(connection, sql) != number) {
          if (System.nanoTime() - start > timeout.toNanos()) {
            throw new TimeoutException("some transfers did not arrive in time");
          }
          Thread.sleep(POLL_INTERVAL);
        }
      }
    }
  }

  /** The result is exact only while no money is moving. */
  public BankState state() throws Exception {
    return BankState.read(databases, (service, connection) -> {});
  }

  private void stopClients() throws InterruptedException {
    load.isOver = true;
    for (Thread client : clients) {
      client.join();
    }
  }

  @Override
  public void close() {
    try {
      stopClients();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // Close the instances in parallel, because each may have to wait for an unreachable database.
    try (ExecutorService closing = Executors.newCachedThreadPool()) {
      instances.keySet().forEach(service -> closing.execute(() -> stop(service)));
    }
  }
}
