package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.postgresql.PGConnection;

/**
 * The role with which a connector logs in. Backups have no passwords, so on a new server the
 * restore gives it the connector's. It never changes a role that was there before.
 */
final class ConnectorRole {

  private final String name;
  private final String password;
  private final boolean isNew;

  /** Call this before any database is restored. */
  ConnectorRole(Connector connector, Session server) throws BackupException {
    name = connector.settings().getOrDefault("database.user", "");
    password = connector.settings().getOrDefault("database.password", "");
    isNew = isKnown(name) && !exists(server);
  }

  /** A dump has only the roles that own something or have privileges. */
  void createIfMissing(Session server, Consumer<String> progress) throws BackupException {
    if (isNew && !exists(server)) {
      server.execute("CREATE ROLE %s LOGIN REPLICATION".formatted(Sql.identifier(name)));
      progress.accept("Created the connector's role %s for %s.".formatted(name, server.database()));
      setPassword(server, progress);
    }
  }

  void setPassword(Session server, Consumer<String> progress) throws BackupException {
    if (isNew && isKnown(password) && exists(server)) {
      try { // The driver sends only a hash, so the server can't log the password.
        server
            .connection()
            .unwrap(PGConnection.class)
            .alterUserPassword(name, password.toCharArray(), null);
      } catch (SQLException e) {
        throw Connections.failed(server.database(), e);
      }
      progress.accept(
          "Gave the role %s of %s its connector's password.".formatted(name, server.database()));
    }
  }

  private boolean exists(Session server) throws BackupException {
    return server.is("true FROM pg_roles WHERE rolname = " + Sql.literal(name));
  }

  private static boolean isKnown(String value) {
    return !value.isEmpty() && !Secrets.hasReference(value);
  }
}
