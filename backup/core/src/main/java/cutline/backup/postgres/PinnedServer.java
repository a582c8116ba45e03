package cutline.backup.postgres;

import cutline.backup.concurrent.Parallel;
import cutline.backup.concurrent.Source;
import cutline.backup.model.BackupException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A server's position, which is the set of its committed transactions. The first reading pins each
 * database. The second needs another session, but only one, because they share transaction ids.
 */
public final class PinnedServer implements Source {

  /**
   * Asks whether a transaction has ended since a snapshot. A rollback is harmless, unless the
   * transaction may have been prepared: a recovery would bring that one back. Planning takes longer
   * than running, so it is done once.
   */
  private static final String PREPARE =
      """
      SET default_transaction_isolation = 'read committed'; SET plan_cache_mode = force_generic_plan;
      PREPARE with_prepared AS SELECT DISTINCT database FROM pg_prepared_xacts;
      PREPARE has_moved (pg_snapshot) AS SELECT EXISTS (
        SELECT FROM (SELECT pg_snapshot_xip($1) UNION ALL SELECT generate_series(pg_snapshot_xmax($1)::text::bigint,
          pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1)::text::xid8) t (id)
        WHERE pg_visible_in_snapshot(id, pg_current_snapshot())
          AND (pg_xact_status(id) IS DISTINCT FROM 'aborted' OR current_setting('max_prepared_transactions') <> '0'))
      """;

  /** In the other order, a prepared transaction could commit unnoticed in between. */
  private static final String PROBE =
      "EXECUTE with_prepared; SELECT pg_current_wal_insert_lsn() AS lsn; %s";

  private final List<PinnedDatabase> databases;
  private final Session probe;
  private String secondLsn = "";

  public PinnedServer(List<PinnedDatabase> databases, Session probe) throws BackupException {
    this.databases = databases;
    this.probe = probe;
    String server = probe.text(Session.SERVER);
    for (PinnedDatabase each : databases) {
      if (!each.session().text(Session.SERVER).equals(server)) {
        throw each.database()
            .refused("leads to more than one server: connect to the primary directly");
      }
    }
    probe.execute(PREPARE);
  }

  @Override
  public void read() throws BackupException, IOException, InterruptedException {
    Parallel.each(databases, PinnedDatabase::pin);
  }

  @Override
  public Set<String> readAgain() throws BackupException {
    List<String> questions =
        databases.stream()
            .map(each -> "EXECUTE has_moved('%s')".formatted(each.snapshot()))
            .distinct()
            .toList();
    List<Row> answers = probe.rows(PROBE.formatted(String.join("; ", questions)));
    int middle = answers.size() - questions.size() - 1;
    secondLsn = answers.get(middle).text("lsn");
    Set<String> moved = new HashSet<>();
    for (Row prepared : answers.subList(0, middle)) { // A dump would leave it out.
      databases.stream()
          .filter(each -> each.database().dbname().equals(prepared.text("database")))
          .forEach(each -> moved.add(each.database() + " had a prepared transaction"));
    }
    if (answers.stream().skip(middle + 1L).anyMatch(answer -> answer.is("exists"))) {
      moved.add("the server of " + probe.database() + " committed");
    }
    return moved;
  }

  /** Returns one WAL position for all databases, because a server is recovered as a whole. */
  public String lsn() {
    return databases.getFirst().lsn();
  }

  /** Returns a position past every commit that Debezium could have published before the cut. */
  public String secondLsn() {
    return secondLsn;
  }

  /** Returns a session that is in no transaction. */
  public Session probe() {
    return probe;
  }
}
