package cutline.cli.sidecar;

import com.zaxxer.hikari.HikariDataSource;
import cutline.backup.BackupException;
import cutline.backup.Services;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.HostPort;
import cutline.cli.command.Interrupts;
import cutline.cli.command.LibraryLog;
import cutline.services.Inbox;
import cutline.services.MessageHandler;
import cutline.services.Service;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "sidecar",
    description = {
      "Sends and receives messages for a service in any language.",
      "Set the password in PGPASSWORD or a password file. See docs/services.md."
    },
    mixinStandardHelpOptions = true)
public final class SidecarCommand implements Callable<Integer> {

  /**
   * Enough for the relay, the receiver, a retry, the inbox watch, health, metrics and two backups.
   */
  private static final int MAX_CONNECTIONS = 8;

  private static final int CONNECTION_TIMEOUT_MILLIS = 5_000;
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(2);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);
  private static final System.Logger LOG = System.getLogger(Service.class.getName());

  @Option(
      names = "--service",
      paramLabel = "NAME",
      required = true,
      description = "The service's name.")
  private String name = "";

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "The service's database: jdbc:postgresql://HOST/NAME.")
  private @Nullable String url;

  @Option(
      names = "--user",
      paramLabel = "ROLE",
      description = "The service's role in the database.")
  private @Nullable String user;

  @Option(names = "--kafka", paramLabel = "HOST:PORT,...", description = "Kafka's brokers.")
  private @Nullable String brokers;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "A file like services.json, with any settings not given as options.")
  private @Nullable Path config;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      converter = HostPort.class,
      description = "Where to serve /health and /metrics (default: nowhere).")
  private @Nullable InetSocketAddress listen;

  @Override
  public Integer call() throws Exception {
    LibraryLog.mute("org.apache.kafka", "com.zaxxer.hikari", "org.postgresql");
    Map<String, String> kafka = configure();
    Interrupts interrupts = new Interrupts();
    try (HikariDataSource database = pool();
        Service service =
            Service.start(name, database, kafka, MessageHandler.batched(Inbox::add))) {
      if (listen != null) {
        serve(listen, new Monitor(service::status, () -> Inbox.of(database)));
      }
      Thread.ofPlatform().daemon().start(() -> retrySetAside(service, database));
      System.out.printf("The sidecar of %s is running. Press Ctrl-C to stop it.%n", name);
      watchInbox(database);
    } catch (InterruptedException e) {
      // A signal has asked for this stop.
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new CommandException(ExitCode.CONFIGURATION, "" + e.getMessage());
    } catch (SQLException e) {
      Throwable cause = e.getCause() instanceof SQLException inner ? inner : e;
      throw new CommandException(
          ExitCode.NETWORK, "the database of %s: %s".formatted(name, cause.getMessage()));
    } catch (ExecutionException | KafkaException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new CommandException(
          ExitCode.NETWORK,
          "Kafka at %s: %s".formatted(kafka.get("bootstrap.servers"), cause.getMessage()));
    }
    return interrupts.exitCode();
  }

  /** Retries regularly, because the cause, such as a long lock, may be temporary. */
  private void retrySetAside(Service service, HikariDataSource database) {
    while (!database.isClosed()) {
      try {
        service.retry();
      } catch (Exception | OutOfMemoryError e) { // A thread may have failed to start.
        LOG.log(Level.WARNING, name + ": could not retry the set-aside messages: " + e);
      }
      LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
    }
  }

  /** Takes messages away from frozen instances of the service, until this thread is interrupted. */
  private void watchInbox(DataSource database) throws InterruptedException {
    boolean isFailing = false;
    while (true) {
      Thread.sleep(WATCH_INTERVAL);
      try {
        if (Inbox.endFrozen(database) > 0) {
          LOG.log(Level.WARNING, name + ": ended the transaction of a frozen instance");
        }
        isFailing = false;
      } catch (Exception | OutOfMemoryError e) {
        if (!isFailing) {
          LOG.log(Level.WARNING, name + ": could not look for frozen instances: " + e);
        }
        isFailing = true;
      }
    }
  }

  /** Completes the options from the file, and returns the settings for Kafka's clients. */
  private Map<String, String> configure() throws BackupException, CommandException {
    Map<String, String> kafka = new HashMap<>();
    if (config != null) {
      Services file = Services.read(config);
      kafka.putAll(file.kafka());
      Services.Database own = file.services().get(name);
      if (own != null) {
        url = url == null ? own.url() : url;
        user = user == null ? own.user() : user;
      }
    }
    if (brokers != null) {
      kafka.put("bootstrap.servers", brokers);
    }
    if (url == null || Driver.parseURL(url, null) == null) {
      throw new CommandException(
          ExitCode.USAGE,
          "the database of %s is missing or invalid: use --url jdbc:postgresql://HOST/NAME"
              .formatted(name));
    }
    if (!kafka.containsKey("bootstrap.servers")) {
      throw new CommandException(ExitCode.USAGE, "Kafka's brokers are required: --kafka HOST:PORT");
    }
    return kafka;
  }

  private HikariDataSource pool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setDriverClassName("org.postgresql.Driver");
    pool.setJdbcUrl(url);
    pool.setUsername(user);
    pool.setPassword(System.getenv("PGPASSWORD"));
    pool.addDataSourceProperty("ApplicationName", "cutline sidecar");
    // In seconds. The pool opens no other connection while a login hangs.
    pool.addDataSourceProperty("loginTimeout", "10");
    pool.addDataSourceProperty("socketTimeout", "60");
    pool.setMaximumPoolSize(MAX_CONNECTIONS);
    pool.setMinimumIdle(1); // Keeps the first connection, whose login may have been slow.
    pool.setConnectionTimeout(CONNECTION_TIMEOUT_MILLIS);
    return pool;
  }

  private static void serve(InetSocketAddress address, Monitor monitor) throws CommandException {
    try {
      monitor.serve(new InetSocketAddress(address.getHostString(), address.getPort()));
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.NETWORK,
          "can't listen on %s: %s"
              .formatted(
                  HostPort.text(address.getHostString(), address.getPort()), e.getMessage()));
    }
  }
}
