package cutline.backup;

import cutline.backup.BackupException.Kind;
import cutline.services.RestoredServices;
import cutline.services.RestoredServices.State;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/** Restores all services from a backup. Skips the steps that were already done. */
record RestoreRun(Backup backup, Manifest manifest, Services services, Progress progress) {

  /** Finds out whether the database contains Cutline's tables, and how many tables it contains. */
  private static final String CONTENT =
      """
      SELECT to_regclass('cutline.service') IS NOT NULL, count(*)
      FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE nspname <> 'information_schema' AND nspname NOT LIKE 'pg\\_%'
        AND relkind IN ('r', 'p', 'v', 'm', 'f')
        AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND deptype = 'e')
      """;

  /**
   * Returns a row if fewer synchronous standbys are connected than the server requires, as in
   * {@code ANY 2 (a, b, c)}. Without privileges, a standby's state is null.
   */
  private static final String LACKS_STANDBY =
      """
      SELECT FROM current_setting('synchronous_standby_names') wanted WHERE wanted <> ''
        AND (SELECT count(*) FROM pg_stat_replication WHERE sync_state IS DISTINCT FROM 'async')
          < coalesce(substring(wanted FROM '(?i)^ *(?:first|any)? *([0-9]+) *[(]')::integer, 1)
      """;

  /** Returns the number of the epoch that starts. */
  long run() throws Exception {
    if (!services.services().keySet().equals(manifest.services().keySet())) {
      throw new BackupException(
          Kind.CONFIGURATION,
          "the new databases must be for the same services as the backup: "
              + String.join(", ", manifest.services().keySet()));
    }
    List<Future<State>> running = new ArrayList<>();
    Map<String, Manifest.Service> states = new TreeMap<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      services
          .services()
          .forEach((name, database) -> running.add(threads.submit(() -> restored(name, database))));
    }
    List<BackupException> failures = new ArrayList<>();
    for (Future<State> each : running) {
      try {
        State state = each.get();
        states.put(state.part().service(), Manifest.service(state.part()));
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof BackupException failure)) {
          throw e;
        }
        failures.add(failure);
      }
    }
    if (!failures.isEmpty()) {
      throw new BackupException(
          failures.getFirst().kind(),
          failures.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")));
    }
    Map<String, String> inconsistencies = Manifest.inconsistencies(states);
    if (!inconsistencies.isEmpty()) {
      throw new BackupException(
          Kind.CONFIGURATION, "the databases don't match each other: " + inconsistencies);
    }
    try {
      return services.connected(
          kafka -> RestoredServices.restart(kafka, services.sources(), uniqueName()));
    } catch (IllegalStateException e) {
      throw new BackupException(Kind.CONFIGURATION, "" + e.getMessage(), e);
    }
  }

  /** Returns a name that no other backup has. A test system's backup may have the same id. */
  private String uniqueName() {
    return manifest.id() + " " + manifest.startedAt();
  }

  private State restored(String name, Services.Database database) throws Exception {
    Manifest.Service saved = Objects.requireNonNull(manifest.services().get(name));
    try {
      if (saved.file() != null && isEmpty(name, database)) {
        requireWritable(name, database.maintenance());
        Poolers.refuse(name, database.isMissing() ? database.maintenance() : database);
        try {
          restore(database, saved, backup.file(saved.file()));
        } catch (BackupException e) {
          throw new BackupException(e.kind(), "%s: %s".formatted(name, e.getMessage()), e);
        }
      }
      requireWritable(name, database);
      State state = RestoredServices.read(name, database.source(), uniqueName());
      check(state, saved);
      progress.say("%s is restored".formatted(name));
      return state;
    } catch (SQLException e) {
      throw Services.databaseFailed(name, e);
    } catch (IllegalStateException e) { // It is another service's database.
      throw new BackupException(Kind.CONFIGURATION, "" + e.getMessage(), e);
    }
  }

  private static void requireWritable(String name, Services.Database database)
      throws SQLException, BackupException {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      if (statement.executeQuery("SELECT WHERE pg_is_in_recovery()").next()) {
        throw refused(
            name,
            "is still recovering, or is a standby",
            "try again when \"SELECT pg_is_in_recovery()\" returns f");
      }
      if (statement.executeQuery(LACKS_STANDBY).next()) {
        throw refused(
            name,
            "lacks a synchronous standby, so its commits would wait",
            "start one, or clear synchronous_standby_names");
      }
    }
  }

  private static boolean isEmpty(String name, Services.Database database)
      throws SQLException, BackupException {
    if (database.isMissing()) {
      return true;
    }
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(CONTENT)) {
      row.next();
      boolean isService = row.getBoolean(1);
      if (!isService && row.getLong(2) > 0) {
        throw refused(name, "is not empty", "rename it, or restore to another database");
      }
      return !isService;
    }
  }

  /** Checks that the database is in the state in which it was saved for the backup's snapshot. */
  private void check(State state, Manifest.Service saved) throws BackupException {
    String wrong = null;
    if (state.isUsed()) {
      wrong = state.isRestarted() ? "has been used since it was restored" : "is in use";
    } else if (!state.isRestarted() && !matches(state, saved)) {
      wrong = "does not match this backup";
    }
    if (wrong != null) {
      throw refused(
          state.part().service(),
          wrong,
          saved.file() == null
              ? "recover its server with recovery_target_lsn = '%s' and recovery_target_timeline = '%s'"
                  .formatted(saved.lsn(), saved.timeline())
              : "rename it, or restore to another database");
    }
  }

  /** Compares channels only for dumps, because a position in the log may include later messages. */
  private boolean matches(State state, Manifest.Service saved) {
    return state.epoch() == manifest.epoch()
        && state.announced() >= manifest.number()
        && state.cut() < manifest.number()
        && (saved.pin() == Pin.LSN
            || (state.part().sent().equals(saved.sent())
                && state.part().received().equals(saved.received())));
  }

  private static BackupException refused(String name, String why, String advice) {
    return new BackupException(
        Kind.CONFIGURATION, "the database of %s %s: %s".formatted(name, why, advice));
  }

  private void restore(Services.Database database, Manifest.Service saved, Path dump)
      throws Exception {
    Map<String, List<String>> roles = saved.roles();
    synchronized (manifest) { // Databases are restored in parallel, and may need the same role.
      try (Connection server = database.maintenance().connect()) {
        Set<String> created =
            DumpedRoles.create(
                server,
                roles == null ? Map.of() : roles,
                sql ->
                    progress.say(
                        "To give an existing role what it had, run as a superuser: %s;"
                            .formatted(sql)));
        if (!created.isEmpty()) {
          progress.say(
              "Created these roles, which have no passwords yet: " + String.join(", ", created));
        }
      }
    }
    DumpRestore restore =
        new DumpRestore(new PostgresTool(database.maintenance()), database.name(), dump);
    restore.database(database.isMissing());
    restore.content();
  }
}
