package cutline.backup;

import java.util.List;
import java.util.Set;

/**
 * A database's position, which is the set of its server's committed transactions. The first reading
 * stays open as a transaction, so that its state can be dumped. The second needs another session.
 */
final class PinnedDatabase implements DoubleCollect.Source {

  /** The snapshot is taken first, so the log position includes every commit that it sees. */
  private static final String PIN =
      "ROLLBACK AND CHAIN; SELECT pg_current_snapshot(), pg_current_wal_insert_lsn()";

  /**
   * Looks for prepared transactions before the second snapshot, or one could commit unnoticed in
   * between. Then asks whether a transaction has ended since the first snapshot. A rollback is
   * harmless, unless the transaction may have been prepared: a recovery would bring that one back.
   */
  private static final String PROBE =
      """
      SELECT EXISTS (SELECT FROM pg_prepared_xact() WHERE dbid = %2$s);
      SELECT set_config('cutline.second', pg_current_snapshot()::text, true);
      SELECT EXISTS (
        SELECT FROM CAST(current_setting('cutline.second') AS pg_snapshot) later, LATERAL (
          SELECT pg_snapshot_xip('%1$s') UNION ALL SELECT generate_series(
            pg_snapshot_xmax('%1$s')::text::bigint, pg_snapshot_xmax(later)::text::bigint - 1)::text::xid8) t (id)
        WHERE pg_visible_in_snapshot(id, later)
          AND (pg_xact_status(id) IS DISTINCT FROM 'aborted' OR current_setting('max_prepared_transactions') <> '0'))
      """;

  private final Session pin;
  private final Session probe;
  private final String server;
  private final String oid;
  private String snapshot = "";
  private String lsn = "";

  PinnedDatabase(Session pin, Session probe) throws BackupException {
    this.pin = pin;
    this.probe = probe;
    server = pin.text(Session.SERVER);
    if (!server.equals(probe.text(Session.SERVER))) {
      throw pin.database()
          .refused("leads to more than one server: connect to the primary directly");
    }
    oid = probe.text("SELECT oid FROM pg_database WHERE datname = current_database()");
    probe.run("SET default_transaction_isolation = 'read committed'");
    // If this process freezes, its snapshot must not hold back vacuum forever.
    pin.run("SET idle_in_transaction_session_timeout = '2min'");
    pin.run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
  }

  @Override
  public void read() throws BackupException {
    List<String> position = pin.run(PIN);
    snapshot = position.getFirst();
    lsn = position.getLast();
  }

  @Override
  public Set<String> readAgain() throws BackupException {
    List<String> answers = probe.run(PROBE.formatted(snapshot, oid));
    if (answers.getFirst().equals("t")) { // A dump would leave it out.
      return Set.of(pin.database() + " had a prepared transaction");
    }
    return answers.getLast().equals("f")
        ? Set.of()
        : Set.of("the server of " + pin.database() + " committed");
  }

  /** Returns the session that sees the state of the first reading. */
  Session session() {
    return pin;
  }

  String server() {
    return server;
  }

  String lsn() {
    return lsn;
  }

  void close() {
    pin.close();
    probe.close();
  }
}
