package cutline.backup.postgres;

import cutline.backup.concurrent.Source;
import cutline.backup.model.BackupException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A database's position, which is the set of its server's committed transactions. The first reading
 * stays open as a transaction, so that its state can be dumped. The second needs another session.
 */
public final class PinnedDatabase implements Source {

  /** The snapshot is taken first, so the WAL position includes every commit that it sees. */
  private static final String PIN =
      "ROLLBACK AND CHAIN; SELECT pg_current_snapshot() AS snapshot, pg_current_wal_insert_lsn() AS lsn";

  /**
   * Asks whether a transaction has ended since a snapshot. A rollback is harmless, unless the
   * transaction may have been prepared: a recovery would bring that one back. Planning takes longer
   * than running, so it is done once.
   */
  private static final String PREPARE =
      """
      SET default_transaction_isolation = 'read committed'; SET plan_cache_mode = force_generic_plan;
      PREPARE has_prepared AS SELECT EXISTS (SELECT FROM pg_prepared_xacts WHERE database = current_database());
      PREPARE has_moved (pg_snapshot) AS SELECT EXISTS (
        SELECT FROM (SELECT pg_snapshot_xip($1) UNION ALL SELECT generate_series(pg_snapshot_xmax($1)::text::bigint,
          pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1)::text::xid8) t (id)
        WHERE pg_visible_in_snapshot(id, pg_current_snapshot())
          AND (pg_xact_status(id) IS DISTINCT FROM 'aborted' OR current_setting('max_prepared_transactions') <> '0'))
      """;

  /** In the other order, a prepared transaction could commit unnoticed in between. */
  private static final String PROBE =
      "EXECUTE has_prepared; SELECT pg_current_wal_insert_lsn() AS lsn; EXECUTE has_moved('%s')";

  private static final Duration MAX_IDLE = Duration.ofMinutes(30);

  private final Session pin;
  private final Session probe;
  private final String server;
  private String snapshot = "";
  private String lsn = "";
  private String secondLsn = "";

  public PinnedDatabase(Session pin, Session probe) throws BackupException {
    this.pin = pin;
    this.probe = probe;
    server = pin.text(Session.SERVER);
    if (!server.equals(probe.text(Session.SERVER))) {
      throw pin.database()
          .refused("leads to more than one server: connect to the primary directly");
    }
    probe.execute(PREPARE);
    // If this process freezes, its snapshot must not hold back vacuum forever.
    pin.execute("SET idle_in_transaction_session_timeout = " + MAX_IDLE.toMillis());
    pin.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
  }

  @Override
  public void read() throws BackupException {
    Row position = pin.row(PIN);
    snapshot = position.text("snapshot");
    lsn = position.text("lsn");
  }

  @Override
  public Set<String> readAgain() throws BackupException {
    List<Row> answers = probe.rows(PROBE.formatted(snapshot));
    secondLsn = answers.get(1).text("lsn");
    if (answers.getFirst().is("exists")) { // A dump would leave it out.
      return Set.of(pin.database() + " had a prepared transaction");
    }
    return answers.getLast().is("exists")
        ? Set.of("the server of " + pin.database() + " committed")
        : Set.of();
  }

  /** Returns the session that sees the state of the first reading. */
  public Session session() {
    return pin;
  }

  public String server() {
    return server;
  }

  public String lsn() {
    return lsn;
  }

  /** Returns a position past every commit that Debezium could have published before the cut. */
  public String secondLsn() {
    return secondLsn;
  }

  /**
   * Returns whether the first reading sees a committed transaction, given the low half of its id.
   */
  public boolean sees(int transaction) {
    String[] parts = snapshot.split(":", -1); // xmin:xmax:running,running
    long xmax = Long.parseLong(parts[1]);
    int distance = transaction - (int) xmax;
    return distance < 0
        && !List.of(parts[2].split(",", -1)).contains(Long.toString(xmax + distance));
  }

  public void close() {
    pin.close();
    probe.close();
  }
}
