package cutline.backup;

import cutline.backup.BackupException.Kind;
import cutline.services.Losses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import javax.sql.DataSource;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * How to connect to Kafka and to each service's database. This is the content of {@code
 * services.json}. Passwords should be in {@code PGPASSWORD} or in PostgreSQL's password file
 * instead.
 *
 * @param kafka settings for Kafka's clients; {@code bootstrap.servers} is required
 */
public record Services(Map<String, String> kafka, SortedMap<String, Database> services) {

  /** The name under which this process connects to PostgreSQL. */
  static final String APPLICATION = "cutline backup " + UUID.randomUUID();

  /**
   * A service's database.
   *
   * @param url a JDBC URL that starts with {@code jdbc:postgresql:}
   */
  public record Database(String url, @Nullable String user) {

    private static final Map<String, String> VARIABLES =
        Map.ofEntries(
            Map.entry("PGHOST", "PGHOST"),
            Map.entry("PGPORT", "PGPORT"),
            Map.entry("PGDBNAME", "PGDATABASE"),
            Map.entry("user", "PGUSER"),
            Map.entry("password", "PGPASSWORD"),
            Map.entry("options", "PGOPTIONS"),
            Map.entry("sslmode", "PGSSLMODE"),
            Map.entry("sslrootcert", "PGSSLROOTCERT"),
            Map.entry("sslcert", "PGSSLCERT"),
            Map.entry("sslkey", "PGSSLKEY"),
            Map.entry("ApplicationName", "PGAPPNAME"));

    Connection connect() throws SQLException {
      return DriverManager.getConnection(fullUrl(), properties());
    }

    /** Adds the options on which backups depend. The driver uses an option's last value. */
    private String fullUrl() {
      String options = "autosave=never&ApplicationName=" + APPLICATION.replace(' ', '+');
      return url.replace("=preferPrimary", "=primary") + (url.contains("?") ? "&" : "?") + options;
    }

    DataSource source() {
      return new PGSimpleDataSource() {
        @Override
        public Connection getConnection() throws SQLException {
          return connect();
        }
      };
    }

    boolean isMissing() throws SQLException {
      try {
        connect().close();
        return false;
      } catch (SQLException e) {
        // Ask the server. If the driver has tried several hosts, it reports only the last error.
        try (Connection server = maintenance().connect();
            PreparedStatement query =
                server.prepareStatement("SELECT FROM pg_database WHERE datname = ?::name")) {
          query.setString(1, name());
          if (!query.executeQuery().next()) {
            return true;
          }
        } catch (SQLException other) {
          throw "3D000".equals(e.getSQLState()) ? other : e;
        }
        throw e;
      }
    }

    String name() throws SQLException {
      return Objects.requireNonNull(environment().get("PGDATABASE"));
    }

    /** Returns the database to connect to when creating this one. */
    Database maintenance() {
      return new Database(
          url.replaceFirst("^(jdbc:postgresql:(//[^/?]*/?)?)[^?]*", "$1" + DumpRestore.MAINTENANCE),
          user);
    }

    private Properties properties() {
      Properties properties = new Properties();
      // In seconds. The URL can override both.
      properties.setProperty("socketTimeout", "60");
      properties.setProperty("hostRecheckSeconds", "60"); // Don't keep waiting for a dead host.
      if (user != null) {
        properties.setProperty("user", user);
      }
      String password = System.getenv("PGPASSWORD");
      if (password != null) {
        properties.setProperty("password", password);
      }
      return properties;
    }

    /**
     * Returns the connection's settings as environment variables for PostgreSQL's client programs.
     * Don't put the settings on a command line, where every user of the machine could read the
     * password.
     */
    Map<String, String> environment() throws SQLException {
      Map<String, String> variables = new TreeMap<>();
      for (DriverPropertyInfo option :
          DriverManager.getDriver(url).getPropertyInfo(fullUrl(), properties())) {
        String variable = VARIABLES.get(option.name);
        if (variable != null && option.value != null) {
          variables.put(variable, option.value);
        } else if (option.name.equals("ssl") && ("" + option.value).matches("|true")) {
          variables.putIfAbsent("PGSSLMODE", "verify-full");
        } else if (option.name.equals("targetServerType")
            && ("" + option.value).matches("primary|master")) {
          variables.put("PGTARGETSESSIONATTRS", "read-write");
        }
      }
      // Unlike the driver, these programs expect an IPv6 address without brackets.
      variables.computeIfPresent("PGHOST", (_, hosts) -> hosts.replaceAll("[\\[\\]]", ""));
      return variables;
    }
  }

  /** Reads {@code services.json}. */
  public static Services read(Path file) throws BackupException {
    Services read;
    try {
      read = JsonMapper.shared().readValue(file, Services.class);
    } catch (JacksonException e) {
      throw wrong(
          file,
          Files.exists(file)
              ? e.getOriginalMessage()
              : "no such file (docs/services.md shows what it should contain)");
    }
    if (read == null
        || read.kafka == null
        || read.kafka.containsValue(null)
        || read.services == null
        || read.services.isEmpty()) {
      throw wrong(file, "it must contain \"kafka\" and \"services\"");
    }
    for (Map.Entry<String, Database> each : read.services.entrySet()) {
      String url = each.getValue() == null ? null : each.getValue().url();
      if (url == null || !url.startsWith("jdbc:postgresql:")) {
        throw wrong(
            file, "%s needs a url that starts with jdbc:postgresql:".formatted(each.getKey()));
      }
    }
    return read;
  }

  private static BackupException wrong(Path file, String what) {
    return new BackupException(Kind.CONFIGURATION, "%s: %s".formatted(file, what));
  }

  SortedMap<String, DataSource> sources() {
    SortedMap<String, DataSource> sources = new TreeMap<>();
    services.forEach((name, database) -> sources.put(name, database.source()));
    return sources;
  }

  interface KafkaWork<T> {
    T with(Map<String, String> kafka) throws Exception;
  }

  /** Runs {@code work}, and says which errors came from the servers. */
  <T> T connected(KafkaWork<T> work) throws Exception {
    try {
      return work.with(kafka);
    } catch (ExecutionException | KafkaException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new BackupException(
          cause instanceof ConfigException ? Kind.CONFIGURATION : Kind.SERVER,
          "Kafka at %s: %s".formatted(kafka.get("bootstrap.servers"), cause.getMessage()),
          e);
    } catch (SQLException e) {
      throw new BackupException(Kind.SERVER, "a database has failed: " + e.getMessage(), e);
    }
  }

  /** Finds the messages that were lost because a database has lost its newest commits. */
  public Losses losses() throws Exception {
    return connected(kafka -> {
      try {
        return Losses.find(kafka, sources());
      } catch (IllegalStateException e) { // A database belongs to another service.
        throw new BackupException(Kind.CONFIGURATION, "" + e.getMessage(), e);
      }
    });
  }

  /** Accepts losses, and lets all services continue. The services need not be restarted. */
  public void accept(Losses losses) throws Exception {
    connected(kafka -> {
      try {
        losses.accept();
        return losses;
      } catch (IllegalStateException e) { // The list is out of date.
        throw new BackupException(Kind.INCOMPLETE, "" + e.getMessage(), e);
      }
    });
  }

  static BackupException databaseFailed(String service, SQLException e) {
    return new BackupException(
        Kind.SERVER, "the database of %s: %s".formatted(service, e.getMessage()), e);
  }
}
