package cutline.backup.restore;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import cutline.backup.dump.DumpedRoles;
import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.postgres.SqlStatement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Creates the saved roles that a server lacks. An existing role keeps its attributes and settings:
 * it may be a provider's, serve other databases, or have lost a privilege for a good reason.
 */
final class RoleRestore {

  private static final List<String> POWERS =
      List.of("SUPERUSER", "CREATEROLE", "CREATEDB", "REPLICATION", "BYPASSRLS");

  private final Session server;
  private final Map<String, List<String>> saved;
  private final Map<String, List<String>> present;
  private final Set<String> missing;
  private final Contents contents;
  private final Findings findings;

  /** The existing roles that have more privileges than their saved namesakes. */
  private final Set<String> stronger = new HashSet<>();

  RoleRestore(Session server, Manifest.Dump dump, Contents contents, Findings findings)
      throws BackupException, InterruptedException {
    this.server = server;
    this.contents = contents;
    this.findings = findings;
    saved = new TreeMap<>(dump.roles());
    if (!contents.hasOwner(dump.firstSuperuser())) {
      saved.remove(dump.firstSuperuser());
    }
    present = DumpedRoles.all(server);
    missing = new TreeSet<>(saved.keySet());
    missing.removeAll(present.keySet());
    saved.forEach((role, _) -> {
      if (!powers(role, dump.roles()).containsAll(powers(role, present))) {
        stronger.add(role);
      }
    });
  }

  /**
   * Returns the names of the roles that it has created, and notes what the server has rejected.
   *
   * @param newRoles the roles that this run has created on the server; this adds to them
   */
  Set<String> run(Set<String> newRoles) throws BackupException {
    noteDifferences();
    try (Transaction transaction = new Transaction(server)) {
      Set<String> created = createMissing(transaction);
      newRoles.addAll(created);
      for (String role : newRoles) {
        joinIfOwner(transaction, role);
      }
      transaction.commit();
      return created;
    }
  }

  private Set<String> createMissing(Transaction transaction) throws BackupException {
    Set<String> created = new TreeSet<>();
    for (String role : missing) { // The memberships below need all roles to exist.
      if (attempt(transaction, requireNonNull(saved.get(role)).getFirst())) {
        created.add(role);
      } else if (transaction.attempt("CREATE ROLE " + Sql.identifier(role)).isEmpty()) {
        created.add(role); // Even without its attributes, it can own objects and have privileges.
      }
    }
    for (var role : saved.entrySet()) {
      for (String sql : role.getValue().stream().skip(1).toList()) {
        if (created.contains(role.getKey()) || SqlStatement.parse(sql).grantsOneOf(created)) {
          complete(transaction, role.getKey(), sql);
        }
      }
    }
    return created;
  }

  /** Restores a membership, a setting or a comment. */
  private void complete(Transaction transaction, String role, String sql) throws BackupException {
    SqlStatement statement = SqlStatement.parse(sql);
    if (statement.grantsOneOf(stronger)) {
      findings.note(
          "doesn't get %s, because that role has more privileges here than in the backup"
              .formatted(sql));
    } else if (statement.has("ADMIN")
        && server.version() >= 16
        && !server.isSuperuser()
        && role.equals(server.text("SELECT current_user"))) {
      // A role's creator already administers it, and can't grant that to itself again.
      attempt(
          transaction,
          (statement.has("INHERIT")
                  ? statement.without("ADMIN", "OPTION", ",")
                  : statement.before("WITH"))
              .toString());
    } else {
      attempt(transaction, sql);
    }
  }

  /** Returns a role's attributes and groups, and those of its groups. */
  private static Set<String> powers(String role, Map<String, List<String>> roles) {
    Set<String> powers = new HashSet<>();
    for (String sql : roles.getOrDefault(role, List.of())) {
      SqlStatement statement = SqlStatement.parse(sql);
      POWERS.stream().filter(statement::has).forEach(powers::add);
      if (statement.startsWith("GRANT") && !statement.has("ON")) {
        powers.add("member of " + statement.nameAfter("GRANT"));
        powers.addAll(powers(statement.nameAfter("GRANT"), roles));
      }
    }
    return powers;
  }

  private boolean attempt(Transaction transaction, String sql) throws BackupException {
    Optional<String> rejection = transaction.attempt(sql);
    rejection.ifPresent(why -> findings.note(SqlStatement.parse(sql).rejection(why)));
    return rejection.isEmpty();
  }

  /**
   * Only a role's members can give it a table. The role's creator can join it at any time anyway.
   */
  private void joinIfOwner(Transaction transaction, String role) throws BackupException {
    if (contents.hasOwner(role)
        && !server.is("pg_has_role(%s, 'USAGE')".formatted(Sql.literal(role)))
        && transaction
            .attempt("GRANT %s TO CURRENT_USER".formatted(Sql.identifier(role)))
            .isEmpty()) {
      findings.note(
          "needed GRANT %s TO %s, which you may revoke when you no longer restore"
              .formatted(Sql.identifier(role), server.quotedRole()));
    }
  }

  /** Notes what the existing roles had, and now lack. */
  private void noteDifferences() {
    present.forEach((role, now) -> {
      // PostgreSQL 16 and later spell out the default.
      List<String> current =
          now.stream()
              .flatMap(sql -> Stream.of(sql, sql.replaceFirst("( WITH|,) INHERIT TRUE$", "")))
              .toList();
      String lacking =
          saved.getOrDefault(role, List.of()).stream()
              .filter(
                  sql -> !current.contains(sql) && !SqlStatement.parse(sql).grantsOneOf(missing))
              .map(sql ->
                  SqlStatement.parse(sql).withoutValue().replaceFirst("^CREATE", "ALTER") + ";")
              .collect(joining(" "));
      if (!lacking.isEmpty()) {
        findings.note(
            "uses the existing role %s. To make it as it was, run: %s".formatted(role, lacking));
      }
    });
  }
}
