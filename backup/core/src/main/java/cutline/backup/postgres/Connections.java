package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;

/** Connects through JDBC, and explains the driver's errors. */
public final class Connections {

  /** A busy pooler may use the same session a few times by chance. */
  private static final int POOLER_PROBES = 5;

  private Connections() {}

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
}
