package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.model.DumpOptions.Difference;
import cutline.backup.postgres.Sql;
import cutline.backup.postgres.SqlStatement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The statements that create a database, and give it its owner, privileges, settings and comment.
 */
record DatabaseDefinition(
    SqlStatement creation, List<SqlStatement> properties, @Nullable String comment) {

  static DatabaseDefinition parse(String script, @Nullable String comment) throws IOException {
    // A privilege is granted in the name of its original grantor, by SET SESSION AUTHORIZATION.
    List<SqlStatement> statements =
        SqlStatement.parseAll(script).stream()
            .filter(statement -> statement.has("DATABASE") || statement.has("AUTHORIZATION"))
            .toList();
    if (statements.isEmpty() || !statements.getFirst().startsWith("CREATE", "DATABASE")) {
      throw new IOException("a dump contains no CREATE DATABASE command");
    }
    return new DatabaseDefinition(
        statements.getFirst(), statements.subList(1, statements.size()), comment);
  }

  DatabaseDefinition onlySettings() {
    return new DatabaseDefinition(
        creation,
        properties.stream().filter(each -> each.startsWith("ALTER") && each.has("SET")).toList(),
        null);
  }

  String create(String name) {
    return renamed(creation, name);
  }

  void applyProperties(Transaction transaction, String name, Findings findings)
      throws BackupException {
    List<String> statements = new ArrayList<>();
    properties.forEach(statement -> statements.add(renamed(statement, name)));
    if (comment != null) {
      statements.add(
          "COMMENT ON DATABASE %s IS %s".formatted(Sql.identifier(name), Sql.literal(comment)));
    }
    for (String sql : statements) {
      transaction
          .attempt(sql)
          .ifPresent(why ->
              findings.differ(
                  Difference.PROPERTIES,
                  "rejects %s (%s)".formatted(sql.replace(Sql.identifier(name), "..."), why),
                  "give its role that privilege"));
    }
  }

  private static String renamed(SqlStatement statement, String name) {
    return (statement.has("DATABASE") ? statement.withNameAfter("DATABASE", name) : statement)
        .toString();
  }
}
