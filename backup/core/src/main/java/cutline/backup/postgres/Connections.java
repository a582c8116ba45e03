package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/** Connects through JDBC, and explains the driver's errors. */
public final class Connections {

  /** A busy pooler may use the same session a few times by chance. */
  private static final int POOLER_PROBES = 5;

  /**
   * A database's owner chooses its settings. These override the ones that could make SQL mean
   * something else, or time out. They apply from the first statement on.
   */
  static final Map<String, String> SAFE_SETTINGS =
      Map.ofEntries(
          Map.entry("standard_conforming_strings", "on"),
          Map.entry("quote_all_identifiers", "off"),
          Map.entry("array_nulls", "on"),
          Map.entry("transform_null_equals", "off"),
          Map.entry("exit_on_error", "off"),
          Map.entry("statement_timeout", "0"),
          Map.entry("lock_timeout", "0"),
          Map.entry("idle_session_timeout", "0"),
          Map.entry("idle_in_transaction_session_timeout", "0"));

  /**
   * Hides the owner's functions and operators. This can't be among the settings above, because
   * PostGIS can't be installed in a session that starts with it. Client programs set their own.
   */
  private static final String SAFE_PATH = "SET search_path = pg_catalog, pg_temp;";

  /** These are set later, because the first exists only in PostgreSQL 17 and later. */
  private static final String MORE_SETTINGS =
      """
      SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout';
      SET tcp_keepalives_idle = 20; SET jit = off
      """;

  /** The driver reports these with the same SQL state as a missing password. */
  private static final Pattern UNPROTECTED =
      Pattern.compile("(?i)server does not support SSL|channel binding is required");

  private Connections() {}

  public static Connection openSafely(Database database) throws SQLException {
    Connection connection = open(database.withOptions(SAFE_SETTINGS));
    try (Statement statement = connection.createStatement()) {
      statement.execute(SAFE_PATH + MORE_SETTINGS);
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /** Keeps the application's settings, so every name in a query must have its schema. */
  public static Connection open(Database database) throws SQLException {
    Properties properties = new Properties();
    properties.putAll(database.settings());
    properties.setProperty("socketTimeout", "60");
    properties.setProperty("targetServerType", database.hosts().size() > 1 ? "primary" : "any");
    // One round trip for several statements. Also, no timeout would end the session of a client
    // that freezes in the middle of an extended query.
    properties.setProperty("preferQueryMode", "simple");
    return DriverManager.getConnection("jdbc:postgresql://" + database.address(), properties);
  }

  /** Throws if connections share sessions. Call this before changing any session's settings. */
  public static void refusePooler(Database database) throws BackupException {
    String sql = "SELECT pg_catalog.pg_backend_pid()";
    try (Connection first = open(database);
        Connection second = open(database)) {
      Session one = new Session(database, first);
      Session other = new Session(database, second);
      String session = one.text(sql);
      for (int i = 0; i < POOLER_PROBES; i++) {
        if (!one.text(sql).equals(session) || other.text(sql).equals(session)) {
          throw database.refused("is behind a connection pooler: connect to PostgreSQL directly");
        }
      }
    } catch (SQLException e) {
      throw failed(database, e);
    }
  }

  public static BackupException failed(Database database, SQLException e) {
    String message = database + ": " + e.getMessage();
    String key = database.settings().get("sslkey");
    if (key != null && isAboutKey(e)) {
      String remedy =
          " (Java reads fewer kinds of keys than psql). Convert it, and name the new file in sslkey: openssl pkcs8 -topk8 -nocrypt -outform DER -in %1$s -out %1$s.der";
      return new BackupException(Kind.REFUSED, message + remedy.formatted(key), e);
    }
    if (message.contains("PKIX path")) {
      return new BackupException(
          Kind.REFUSED,
          database
              + " has a certificate that isn't trusted: set sslrootcert to the file of the authority that has signed it (the default is ~/.postgresql/root.crt)",
          e);
    }
    if (UNPROTECTED.matcher(message).find()) {
      return new BackupException(
          Kind.REFUSED,
          "%s can't be reached securely: %s Add sslmode=verify-full to its url, with sslrootcert for its certificate's authority. On a private network, you can add sslmode=disable instead"
              .formatted(database, e.getMessage()),
          e);
    }
    return switch (String.valueOf(e.getSQLState())) {
      // A lock timeout, a deadlock or a missing table means that a migration is running.
      case "55P03", "40P01", "42P01" -> new BackupException(Kind.CHANGED, message, e);
      case "08004", "28P01" ->
          new BackupException(
              Kind.REFUSED, message + " (passwords come from PGPASSWORD or ~/.pgpass)", e);
      case "42501", "3D000" -> new BackupException(Kind.REFUSED, message, e);
      default ->
          new BackupException(
              Kind.SERVER,
              e.getCause() == null ? message : "%s (%s)".formatted(message, database.address()),
              e);
    };
  }

  private static boolean isAboutKey(SQLException e) {
    return String.valueOf(e.getMessage())
        .matches("(?is).*(SSL key|private key|valid client certificate).*");
  }
}
