package cutline.services;

import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a service. It sends and receives messages in the service's own database
 * transactions, and takes part in backups of all services. Any number of instances may run.
 *
 * <pre>{@code
 * Service orders = Service.start("orders", dataSource, Map.of("bootstrap.servers", "kafka:9092"),
 *     (connection, sender, message) -> markPaid(connection, message));
 * ...
 * connection.setAutoCommit(false);
 * insertOrder(connection, order);
 * Service.send(connection, "payments", new Message("order-placed", order.customer(), order.bytes()));
 * connection.commit();
 * }</pre>
 */
public final class Service implements AutoCloseable {

  /** Maximum size of a message in bytes, including its headers. */
  public static final int MAX_BYTES = 900_000;

  /** Direct calls between services, such as HTTP requests, must carry this header. */
  public static final String HEADER = "cutline-snapshot";

  static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

  /** Each loop has its own thread, which calls {@code run} again whenever it returns or throws. */
  interface Loop {
    void run() throws Exception;
  }

  /** Thrown if this service must no longer send or receive messages. */
  static final class Stopped extends Exception {
    private static final long serialVersionUID = 1;

    /** The database that must stop. */
    private final transient ServiceRow.Identity database;

    Stopped(ServiceRow.Identity database, String reason) {
      super(reason);
      this.database = database;
    }

    int store(Connection connection) throws SQLException {
      ServiceRow.requireServer(connection, database.server());
      // The administrator may have removed the cause since the loop looked at the database.
      String change = "stopped = ? WHERE %s = ?".formatted(ServiceRow.REVISION);
      return ServiceRow.set(connection, change, "" + getMessage(), database.revision());
    }
  }

  private final String name;
  private final Database database;
  private final Broker broker;
  private final MessageHandler handler;
  private final Cuts cuts;
  private volatile Receiver receiver;
  private final Map<String, Thread> threads = new ConcurrentHashMap<>();
  private final long epoch;
  private volatile boolean isOpen = true;

  /** The application's class loader, which the caller of {@link #retry} may not have. */
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

  /**
   * Starts an instance of a service. The instance runs until it is closed, but its threads don't
   * keep the JVM alive. A service's very first start needs Kafka, and fails if Kafka doesn't answer
   * within a minute.
   *
   * @param name the service's name, which all its instances share. It has 1 to 64 letters, digits,
   *     underscores and hyphens
   * @param database the service's own database. Each connection is used only briefly, except that a
   *     backup holds one for up to a minute. The library commits on these connections, so they must
   *     not belong to the caller's transaction
   * @param kafka settings for Kafka's clients; {@code bootstrap.servers} is required
   * @throws IllegalArgumentException if the name is invalid, or if {@code database} is Spring's
   *     {@code TransactionAwareDataSourceProxy}
   * @throws IllegalStateException if Cutline's tables are missing, if the database belongs to
   *     another service, or if the driver's settings would corrupt payloads
   */
  public static Service start(
      String name, DataSource database, Map<String, ?> kafka, MessageHandler handler)
      throws Exception {
    return start(name, new Database(pool(database)), kafka, handler);
  }

  /** Starts an instance that handles messages in a framework's own transactions. */
  public static Service start(
      String name,
      DataSource database,
      Transactions handling,
      Map<String, ?> kafka,
      MessageHandler handler)
      throws Exception {
    return start(
        name, new Database(pool(database), handling, Database.HANDLER_TIMEOUT), kafka, handler);
  }

  private static DataSource pool(DataSource source) {
    String proxy = "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy";
    try {
      if (!source.isWrapperFor(Class.forName(proxy))) {
        return source;
      }
    } catch (ClassNotFoundException | SQLException | RuntimeException e) {
      return source; // The application doesn't use Spring, or the data source can't be unwrapped.
    }
    throw new IllegalArgumentException(
        "pass the connection pool instead of Spring's TransactionAwareDataSourceProxy, or the library would commit your unfinished transactions");
  }

  static Service start(String name, Database database, Map<String, ?> kafka, MessageHandler handler)
      throws Exception {
    Service service = new Service(name, database, new Broker(kafka), handler);
    String stopped = ServiceRow.state(database).stopped();
    if (stopped != null) {
      service.log(Level.ERROR, "stopped: " + stopped, null);
    }
    try {
      service.startThread("relay", new Relay(service, database, UUID.randomUUID().toString()));
      service.startThread("receiver", service.receiver);
      ClockWatch.start(service::isOpen, service::replaceClients);
    } catch (OutOfMemoryError e) { // Nobody else could stop the threads that have started.
      service.close();
      throw e;
    }
    return service;
  }

  Service(String name, Database database, Broker broker, MessageHandler handler) throws Exception {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a service's name must consist of 1 to 64 letters, digits, _ or -: " + name);
    }
    this.name = name;
    this.broker = broker;
    this.handler = handler;
    this.database = database;
    database.requireExactBytes();
    if (database.transaction(connection -> ServiceRow.isNew(connection, name))) {
      // The other services may have been restored from a backup, so join their epoch.
      long newest = broker.newestEpoch(true);
      String changes = "name = ?, epoch = greatest(1, ?) WHERE name IS NULL";
      database.transaction(connection -> ServiceRow.set(connection, changes, name, newest));
      // This fails if another service has just claimed the database.
      database.transaction(connection -> ServiceRow.isNew(connection, name));
    }
    epoch = ServiceRow.state(database).epoch();
    cuts = new Cuts(this, database);
    receiver = new Receiver(this, database, cuts, handler, new Retries(this::warn));
  }

  /** Interrupts the old receiver. If its handler is running, that handler can no longer commit. */
  synchronized void replaceReceiver() {
    receiver = receiver.replacement();
    Thread old = threads.remove("receiver"); // Ends its loop.
    if (old != null) {
      old.interrupt();
    }
    while (isOpen) {
      try {
        startThread("receiver", receiver);
        return;
      } catch (OutOfMemoryError e) {
        warn("could not start a new receiver, trying again: " + e);
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }

  private void startThread(String what, Loop loop) {
    Thread thread = Threads.create(name + "-" + what, () -> repeat(what, loop));
    thread.setContextClassLoader(loader);
    threads.put(what, thread);
    thread.start();
  }

  /** Makes the loops start new Kafka clients. */
  private void replaceClients() {
    warn("this machine's clock was set back");
    Objects.requireNonNull(threads.get("relay")).interrupt();
    replaceReceiver();
    cuts.wakeUp();
  }

  private void repeat(String what, Loop loop) {
    while (isOpen && Thread.currentThread().equals(threads.get(what))) { // It may be replaced.
      try {
        run(loop);
        continue;
      } catch (Stopped e) {
        log(Level.ERROR, "stopped: " + e.getMessage(), null);
      } catch (Throwable e) {
        if (!isOpen) {
          return;
        }
        warn("restarting the %s after an error: %s".formatted(what, Errors.text(e)));
      }
      Thread.interrupted(); // An interrupt was meant for the run that has just ended.
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  private void run(Loop loop) throws Exception {
    try {
      loop.run();
    } catch (Stopped e) { // Store the reason now that the loop has released its locks.
      if (database.transaction(e::store) > 0) {
        throw e;
      }
    } catch (SQLException e) {
      FrozenSessions.endAfter(e, database, this::warn);
      throw e;
    }
  }

  /**
   * Sends a message as part of the caller's transaction. If the transaction commits, the message is
   * delivered exactly once. Otherwise, it is never sent.
   *
   * @param connection a connection to the service's database, with auto-commit turned off
   * @param receiver the name of another service. If that service has never been started, the
   *     message waits for it
   * @throws SQLException if the message is larger than {@link #MAX_BYTES}, if the receiver's name
   *     is invalid, or if the database fails. The transaction must then be rolled back
   * @throws IllegalStateException if the connection is in auto-commit mode
   */
  public static void send(Connection connection, String receiver, Message message)
      throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "messages can be sent only in a transaction; turn off auto-commit");
    }
    Outbox.add(connection, receiver, message);
  }

  /**
   * Passes the set-aside messages to the handler again, on another thread. A message that fails
   * again gets a new reason and stays set aside. Later messages with the same key stay, too. If new
   * messages with a set-aside key arrive faster than they are handled, this method doesn't return
   * until they slow down.
   *
   * @return how many messages succeeded
   * @throws InterruptedException if the caller is interrupted, which also interrupts the handler
   * @throws IllegalStateException if a framework's application is starting or stopping, if the
   *     database is restarted or replaced during the call, if the pool began a handler's
   *     transaction before the message was set aside, or if a message is waiting and the service
   *     has {@linkplain Status#stopped stopped} or hasn't joined the others yet
   */
  public int retry() throws Exception {
    return new SetAsideRetry(
            database,
            (connection, sender, message) -> {
              ServiceRow.State state = ServiceRow.state(connection);
              try {
                requireJoined(state);
              } catch (IllegalStateException e) {
                throw new SetAsideRetry.Aborted("" + e.getMessage());
              }
              Thread.currentThread().setContextClassLoader(loader);
              handler.handle(connection, sender, message);
            },
            this::warn)
        .run();
  }

  public Status status() throws Exception {
    return Status.of(database, receiver.blocked(Receiver.now()));
  }

  /**
   * Adds {@link #HEADER} to a request or reply for another service. If the request or reply reveals
   * a transaction's changes, commit the transaction first.
   */
  public void inject(Map<String, String> headers) throws Exception {
    headers.put(HEADER, Header.of(ServiceRow.state(database)).value());
  }

  /**
   * Reads {@link #HEADER} from another service's request or reply. Call this before you process the
   * request or reply, because this service may have to make a cut first.
   *
   * @throws IllegalStateException if the header shows that this instance has outlived a restore
   */
  public void extract(Map<String, String> headers) throws Exception {
    for (Map.Entry<String, String> each : headers.entrySet()) {
      Header header =
          HEADER.equalsIgnoreCase(each.getKey()) ? Header.parse("" + each.getValue()) : null;
      if (header != null && header.epoch() == epoch) {
        cuts.awaitForHeader(header);
      } else if (header != null) {
        check(ServiceRow.state(database)); // This instance may have outlived a restore.
      }
    }
  }

  String name() {
    return name;
  }

  long epoch() {
    return epoch;
  }

  Broker broker() {
    return broker;
  }

  boolean isOpen() {
    return isOpen;
  }

  void log(Level level, String sentence, @Nullable Throwable cause) {
    Log.write(level, name + ": " + sentence, cause);
  }

  void warn(String sentence) {
    log(Level.WARNING, sentence, null);
  }

  /**
   * Returns the state with which a loop starts. Discards a read-only connection, because the pool
   * would keep it even if the database's address leads to the primary again.
   */
  ServiceRow.State writableState() throws Exception {
    String sql =
        ServiceRow.State.and("current_setting('transaction_read_only')::boolean AS read_only");
    ServiceRow.State state =
        database.transaction(connection ->
            Sql.one(
                connection,
                row -> {
                  if (row.getBoolean("read_only")) {
                    connection.abort(Runnable::run);
                    throw new IllegalStateException(
                        "the database is read-only: check that its address leads to the primary, and that default_transaction_read_only is off");
                  }
                  return ServiceRow.State.of(row);
                },
                sql));
    check(state);
    return state;
  }

  /** Checks that a connection still leads to the database with which this instance started. */
  void check(ServiceRow.State state) {
    if (state.name() == null) {
      throw new IllegalStateException(
          "Cutline's tables are new: check the database's address, or restart the instance");
    }
    if (!name.equals(state.name())) {
      throw new IllegalStateException(
          "a connection leads to the database of %s: check the address of %s's database"
              .formatted(state.name(), name));
    }
    if (state.epoch() != epoch) {
      throw new IllegalStateException(
          "the database was restored while this instance was running; restart the instance");
    }
  }

  void requireJoined(ServiceRow.State state) {
    check(state);
    if (!state.hasJoined()) {
      throw new IllegalStateException(state.whyNotJoined());
    }
  }

  static Stopped outdated(Connection connection, String evidence) throws SQLException {
    return new Stopped(
        ServiceRow.identity(connection),
        evidence
            + ": it has lost its newest data, or it is an old copy. To see what is lost, and to"
            + " continue without it, run \"cutline backup accept-loss\"");
  }

  /** Stops this instance. Messages for the service wait until another instance is running. */
  @Override
  public void close() {
    isOpen = false;
    cuts.close();
    try {
      for (Thread thread : threads.values()) {
        thread.join(SHUTDOWN_TIMEOUT.toMillis()); // Also works if the thread never started.
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
