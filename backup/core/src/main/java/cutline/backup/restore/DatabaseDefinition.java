package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.Money;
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

  /** Returns the decimals that its currency will have on this server. This only reads. */
  int moneyDecimals(Session server) throws BackupException {
    try (Transaction transaction = new Transaction(server)) {
      for (String sql : properties) {
        List<String> tokens = SqlStatement.parse(sql).tokens();
        if (sql.startsWith("ALTER DATABASE ") && tokens.get(4).matches("\"?lc_monetary\"?")) {
          var _ = transaction.attempt("SET LOCAL lc_monetary TO " + tokens.getLast());
        }
      }
      return Money.decimals(server);
    }
  }

  /**
   * Creates the database so that only its owner can connect. A dump restores the ACLs last, and
   * until then any visitor could call any function.
   */
  void createUnfinished(Session server) throws BackupException {
    server.execute(creation + " ALLOW_CONNECTIONS false");
    try (Transaction transaction = new Transaction(server)) {
      var _ = apply(transaction, false); // finish() reports what is rejected.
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
        var _ = apply(transaction, false); // finish() reports what is rejected.
        transaction.commit();
      }
    }
  }

  /**
   * Restores all properties but the connection limit, and opens an unfinished database to others.
   *
   * @return the statements that the server has rejected, in words that continue "database x ..."
   */
  List<String> finish(Session session) throws BackupException {
    try (Transaction transaction = new Transaction(session)) {
      if (session.is(IS_UNFINISHED)) {
        session.execute("GRANT CONNECT ON DATABASE %s TO PUBLIC".formatted(Sql.identifier(name)));
        session.execute(comment(name, "NULL"));
      }
      List<String> rejected = apply(transaction, false);
      transaction.commit();
      return rejected;
    }
  }

  /** Restores the connection limit, and returns what is rejected, as {@link #finish} does. */
  List<String> limitConnections(Session session) throws BackupException {
    try (Transaction transaction = new Transaction(session)) {
      List<String> rejected = apply(transaction, true);
      transaction.commit();
      return rejected;
    }
  }

  /** Applies either the connection limit, which could lock the restore out, or everything else. */
  private List<String> apply(Transaction transaction, boolean isLimit) throws BackupException {
    List<String> rejected = new ArrayList<>();
    for (String sql : properties) {
      if (sql.matches("(?s)ALTER DATABASE .* CONNECTION LIMIT = \\d+[;\\s]*") == isLimit) {
        transaction
            .attempt(sql)
            .ifPresent(why -> rejected.add(SqlStatement.parse(sql).rejection(why)));
      }
    }
    return rejected;
  }

  private static String comment(String name, String literal) {
    return "COMMENT ON DATABASE %s IS %s".formatted(Sql.identifier(name), literal);
  }
}
