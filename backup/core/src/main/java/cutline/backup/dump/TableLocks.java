package cutline.backup.dump;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.Scope;
import cutline.backup.postgres.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Locks the tables of a pinned database, so that none is truncated or rewritten until it is dumped.
 * The locks only help a backup to succeed: the {@link Catalog} notices such a change in any case.
 *
 * @param timeout how long to wait for a table that another session has locked
 */
public record TableLocks(
    Session pin, Exclusions excluded, Duration timeout, Consumer<String> progress) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final String HOLDER =
      """
      SELECT format('%%s, which %%s has locked', c.oid::regclass, coalesce(
        'process ' || pid || ' (' || concat_ws(', ', 'role ' || usename, nullif(application_name, '')) || ')',
        'a prepared transaction'))
      FROM %s JOIN pg_locks l ON relation = c.oid LEFT JOIN pg_stat_activity USING (pid), pg_stat_clear_snapshot()
      WHERE granted AND mode = 'AccessExclusiveLock'
        AND l.database = (SELECT oid FROM pg_database WHERE datname = current_database())
      ORDER BY relkind = 'i' -- Name a table rather than its index.
      """;

  private static final String LOCK =
      """
      SELECT 'LOCK TABLE ' || string_agg('ONLY ' || oid::regclass, ', ') || ' IN ACCESS SHARE MODE'
      FROM %s WHERE relkind IN ('r', 'p') AND oid::regclass::text <> oid::text -- not dropped since the cut
      """;

  /**
   * Waits until no table is busy, and returns the statement that locks them all. Waiting inside
   * that statement would keep the other tables locked meanwhile.
   *
   * @param onTimeout the kind of the failure if a table stays busy
   */
  public String awaitTables(Kind onTimeout) throws BackupException, InterruptedException {
    String relations = Scope.read(pin, excluded).relations();
    String query = HOLDER.formatted(relations);
    long start = System.nanoTime();
    Optional<String> busy = pin.findText(query);
    busy.ifPresent(
        table -> progress.accept("In %s, waiting for %s ...".formatted(pin.database(), table)));
    for (; busy.isPresent(); busy = pin.findText(query)) {
      if (System.nanoTime() - start > timeout.toNanos()) {
        throw new BackupException(
            onTimeout,
            "%s: waited %d s for %s. Back up at another time, raise \"timeoutSeconds\", or list that table in \"exclude\""
                .formatted(pin.database(), timeout.toSeconds(), busy.get()));
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return pin.findText(LOCK.formatted(relations)).orElse("");
  }

  /** The locks last until the pinned session is closed. */
  public void take() throws BackupException, InterruptedException {
    pin.execute("SET LOCAL lock_timeout = '5s'; " + awaitTables(Kind.CHANGED));
  }
}
