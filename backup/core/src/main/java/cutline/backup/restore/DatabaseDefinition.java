package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.postgres.SqlStatement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates a database, and gives it its properties: its owner, ACL, settings and comment.
 *
 * @param name the database's name on the target server
 */
record DatabaseDefinition(String name, String creation, List<String> properties) {

  /**
   * This comment tells a later run that the ACL is ours, and not one that a provider has chosen.
   */
  private static final String UNFINISHED =
      Sql.literal(
          "Cutline hasn't finished restoring this database, so only its owner can connect.");

  private static final String GRANTEES =
      """
      SELECT 'PUBLIC' UNION SELECT grantee::regrole::text FROM pg_database, aclexplode(datacl)
      WHERE datname = %s AND grantee NOT IN (0, datdba)
      """;

  private static final String IS_UNFINISHED =
      "shobj_description(oid, 'pg_database') = %s FROM pg_database WHERE datname = current_database()"
          .formatted(UNFINISHED);

  static DatabaseDefinition parse(String script, @Nullable String comment, Database target)
      throws IOException {
    String name = target.dbname();
    List<String> statements = new ArrayList<>();
    for (SqlStatement statement : SqlStatement.parseAll(script)) {
      if (statement.has("DATABASE")) {
        statements.add(statement.withNameAfter("DATABASE", name).toString());
      } else if (statement.has("AUTHORIZATION")) { // Grants in the name of the original grantor.
        statements.add(statement.toString());
      }
    }
    if (statements.isEmpty() || !statements.getFirst().startsWith("CREATE DATABASE ")) {
      throw new IOException("a dump contains no CREATE DATABASE command");
    }
    if (comment != null) {
      statements.add(comment(name, Sql.literal(comment)));
    }
    return new DatabaseDefinition(name, statements.removeFirst(), statements);
  }

  /**
   * Creates the database so that only its owner can connect. A dump restores the ACLs last, and
   * until then any visitor could call any function.
   */
  void createUnfinished(Session server) throws BackupException {
    server.execute(creation + " ALLOW_CONNECTIONS false");
    try (Transaction transaction = new Transaction(server)) {
      applyBeforeLoad(transaction);
      String grantees = String.join(", ", server.texts(GRANTEES.formatted(Sql.literal(name))));
      server.execute(
          "REVOKE CONNECT ON DATABASE %1$s FROM %2$s CASCADE; ALTER DATABASE %1$s ALLOW_CONNECTIONS true"
              .formatted(Sql.identifier(name), grantees));
      server.execute(comment(name, UNFINISHED));
      transaction.commit();
    }
  }

  /** Prepares an existing database for the load. An unfinished one stays closed. */
  void prepare(Session session) throws BackupException {
    if (!session.is(IS_UNFINISHED)) {
      try (Transaction transaction = new Transaction(session)) {
        applyBeforeLoad(transaction);
        transaction.commit();
      }
    }
  }

  /**
   * Restores all properties, which lets other roles into an unfinished database.
   *
   * @return the statements that the server has rejected, in words that continue "database x ..."
   */
  List<String> finish(Session session) throws BackupException {
    try (Transaction transaction = new Transaction(session)) {
      if (session.is(IS_UNFINISHED)) {
        session.execute("GRANT CONNECT ON DATABASE %s TO PUBLIC".formatted(Sql.identifier(name)));
        session.execute(comment(name, "NULL"));
      }
      List<String> rejected = new ArrayList<>();
      for (String sql : properties) {
        transaction
            .attempt(sql)
            .ifPresent(why -> rejected.add("rejects %s (%s)".formatted(sql, why)));
      }
      transaction.commit();
      return rejected;
    }
  }

  /** A connection limit could lock the load out. {@link #finish} reports what is rejected. */
  private void applyBeforeLoad(Transaction transaction) throws BackupException {
    for (String sql : properties) {
      if (!sql.matches("(?s)ALTER DATABASE .* CONNECTION LIMIT = \\d+[;\\s]*")) {
        var _ = transaction.attempt(sql);
      }
    }
  }

  private static String comment(String name, String literal) {
    return "COMMENT ON DATABASE %s IS %s".formatted(Sql.identifier(name), literal);
  }
}
