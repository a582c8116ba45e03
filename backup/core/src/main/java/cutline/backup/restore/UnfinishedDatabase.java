package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;

/**
 * A new database, which gets its real name only when it is complete. No application knows its
 * temporary name, so it holds nothing but our work, and is the only thing that a restore ever
 * drops.
 */
final class UnfinishedDatabase implements AutoCloseable {

  /** PostgreSQL 14 reports statistics that are up to half a second old. */
  private static final Duration STATISTICS_DELAY = Duration.ofSeconds(1);

  /** Monitoring agents connect to every database that they find. */
  private static final String DISCONNECT =
      """
      SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity JOIN pg_roles r ON r.oid = usesysid
      WHERE datname = %s AND (current_setting('is_superuser')::boolean
        OR NOT rolsuper AND (pg_has_role(r.oid, 'USAGE') OR pg_has_role('pg_signal_backend', 'USAGE')))
      """;

  private final Session server;
  private final Database target;
  private final String name;
  private boolean isFinished;

  /**
   * Each run has a name of its own, so that a fenced run can't write to its successor's database.
   */
  UnfinishedDatabase(Session server, Database target, DatabaseDefinition definition)
      throws BackupException {
    this.server = server;
    this.target = target;
    name = prefix(target) + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    server.execute(definition.create(name));
    keepOthersOut(server);
    disconnect(server, name);
  }

  /** A dump revokes privileges last. Until then, any visitor could call any function. */
  void keepOthersOut(Session session) throws BackupException {
    String grantees =
        """
        SELECT 'PUBLIC' UNION SELECT grantee::regrole::text FROM pg_database, aclexplode(datacl)
        WHERE datname = '%s' AND grantee NOT IN (0, datdba)
        """;
    session.execute(
        "REVOKE CONNECT ON DATABASE %s FROM %s CASCADE"
            .formatted(name, String.join(", ", session.texts(grantees.formatted(name)))));
  }

  private static String prefix(Database target) {
    UUID hash = UUID.nameUUIDFromBytes(target.dbname().getBytes(UTF_8));
    return "cutline_unfinished_%016x_".formatted(hash.getMostSignificantBits());
  }

  /** Drops what killed restores to the same target have left. */
  static void dropAbandoned(Session server, Database target) throws BackupException {
    String query =
        "SELECT datname FROM pg_database WHERE datname ~ %s AND pg_has_role(datdba, 'USAGE')";
    for (String abandoned :
        server.texts(query.formatted(Sql.literal("^" + prefix(target) + "[0-9a-f]{8}$")))) {
      drop(server, abandoned);
    }
  }

  Database database() {
    return isFinished ? target : target.sibling(name);
  }

  void mark(RestoreMark mark) throws BackupException, InterruptedException {
    disconnect(server, name); // A session's writes are counted when it ends, at the latest.
    if (server.version() < 15) {
      Thread.sleep(STATISTICS_DELAY);
    }
    try (Session session = Session.open(database())) {
      session.execute(mark.sql());
    }
  }

  /** Gives the database its properties, which let others in, and then its name. */
  void finish(DatabaseDefinition definition, Findings findings) throws BackupException {
    try (Session session = Session.open(database());
        Transaction transaction = new Transaction(session)) {
      session.execute("GRANT CONNECT ON DATABASE %s TO PUBLIC".formatted(name));
      definition.applyProperties(transaction, name, findings);
      BackupException.throwAll(findings.obstacles());
      transaction.commit();
    }
    disconnect(server, name);
    server.execute(
        "ALTER DATABASE %s RENAME TO %s"
            .formatted(Sql.identifier(name), Sql.identifier(target.dbname())));
    isFinished = true;
  }

  private static void disconnect(Session server, String name) throws BackupException {
    server.execute(DISCONNECT.formatted(Sql.literal(name)));
  }

  private static void drop(Session server, String name) throws BackupException {
    if (server.is("datistemplate FROM pg_database WHERE datname = " + Sql.literal(name))) {
      server.execute("ALTER DATABASE %s IS_TEMPLATE false".formatted(Sql.identifier(name)));
    }
    disconnect(server, name);
    server.execute("DROP DATABASE IF EXISTS " + Sql.identifier(name));
  }

  /** Drops the database unless {@link #finish} has been called. */
  @Override
  public void close() {
    try {
      if (!isFinished) {
        drop(server, name);
      }
    } catch (BackupException e) {
      // The next restore will try again.
    }
  }
}
