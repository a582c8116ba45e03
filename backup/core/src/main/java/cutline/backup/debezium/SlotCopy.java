package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.files.Spool;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.SavedConnector;
import cutline.backup.model.SavedConnector.Table;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.PinnedDatabase;
import cutline.backup.postgres.PinnedServer;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.io.IOException;
import java.io.OutputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/**
 * The channel from an outbox to Debezium: the WAL between Debezium's slot and the cut. An event
 * that was inserted and deleted in one transaction exists nowhere else.
 *
 * <p>The slot is copied before the cut, so all events before the copy's position are in Kafka by
 * then. The copy is temporary: the server drops it when the session ends, even if this process is
 * killed.
 */
public final class SlotCopy {

  /** Limits the decoding. */
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Makes values mean the same on the restored server, whatever the database's own settings. */
  static final String TEXT_FORMATS =
      """
      SET intervalstyle = postgres; SET extra_float_digits = 3; SET bytea_output = hex;
      SET lc_monetary = 'C'; SET array_nulls = on; SET xmloption = content
      """;

  private final Session session;
  private final SavedConnector checked;
  private final Connector connector;
  private final PinnedDatabase pinned;
  private final PinnedServer server;
  private final WalDecoder decoder;
  private final String name = "cutline_" + UUID.randomUUID().toString().replace('-', '_');
  private final Map<Table, OutboxTable> outboxes = new HashMap<>();
  private long events;

  /** Uses the pinned session, so call this before the cut. */
  public SlotCopy(SavedConnector checked, PinnedDatabase pinned, PinnedServer server)
      throws BackupException {
    session = pinned.session();
    this.server = server;
    this.checked = checked;
    this.pinned = pinned;
    connector = Connector.of(checked);
    decoder =
        checked.plugin().equals(PgOutput.PLUGIN)
            ? new PgOutput(connector.publication())
            : new TestDecodingParser();
    session.execute(TEXT_FORMATS + "; SET tcp_user_timeout = 60000; COMMIT AND CHAIN");
    session.execute(
        "SELECT pg_copy_logical_replication_slot(%s, '%s', true, '%s')"
            .formatted(Sql.literal(checked.slot()), name, decoder.plugin()));
  }

  /**
   * Saves the events. Returns {@code false} if the WAL has one that the pinned snapshot lacks.
   * Debezium may have published it, so the cut is invalid.
   */
  public boolean save(Spool spool) throws BackupException, IOException, InterruptedException {
    awaitFlush(server.secondLsn());
    for (Table table : checked.outboxes()) {
      outboxes.put(table, OutboxTable.read(session, table));
    }
    spool.delete(checked.file());
    try (OutputStream out = spool.append(checked.file())) {
      session.connection().setNetworkTimeout(Runnable::run, (int) TIMEOUT.toMillis());
      String copy = "COPY (%s) TO STDOUT".formatted(decoder.query(name, server.secondLsn()));
      return decode(
          session.connection().unwrap(PGConnection.class).getCopyAPI().copyOut(copy), out);
    } catch (SQLException e) {
      throw Connections.failed(session.database(), e);
    }
  }

  private boolean decode(CopyOut changes, OutputStream out)
      throws BackupException, IOException, SQLException {
    events = 0;
    int transaction = 0;
    boolean isValid = true;
    for (byte[] line = changes.readFromCopy(); line != null; line = changes.readFromCopy()) {
      switch (decoder.decode(HexFormat.of().parseHex(new String(line, UTF_8).strip()))) {
        case WalDecoder.Begin begin -> transaction = begin.transaction();
        case WalDecoder.LogicalMessage message -> requireIgnored(message);
        case Event event when isPublished(event.table()) -> {
          requireFits(event);
          isValid &= pinned.sees(transaction);
          event.writeTo(out);
          events++;
        }
        default -> {}
      }
    }
    return isValid;
  }

  /** The WAL may also have events of a table that has been dropped or renamed since. */
  private boolean isPublished(Table table) {
    return outboxes.containsKey(table)
        || (connector.captures(table) && !connector.isHousekeeping(table));
  }

  private void requireFits(Event event) throws BackupException {
    OutboxTable outbox = outboxes.get(event.table());
    if (outbox == null || !outbox.fits(event.row())) {
      throw session
          .database()
          .refused(
              "has events that no longer fit the table %s: publish all its columns, and let Debezium catch up"
                  .formatted(event.table()));
    }
  }

  private void requireIgnored(WalDecoder.LogicalMessage message) throws BackupException {
    if (connector.capturesMessage(message.prefix())) {
      throw BackupException.refused(
          "%s publishes logical messages with the prefix \"%s\", which a restore would lose: add it to message.prefix.exclude.list%s"
              .formatted(connector, message.prefix(), ConnectorPreflight.OR_LEAVE_OUT));
    }
  }

  /** Returns the connector with the number of events that {@link #save} has found. */
  public SavedConnector saved() {
    return new SavedConnector(
        checked.name(),
        checked.database(),
        checked.version(),
        checked.slot(),
        checked.plugin(),
        checked.outboxes(),
        checked.heartbeatTables(),
        checked.settings(),
        checked.withheld(),
        events);
  }

  /**
   * Decoding sees only the flushed WAL. An empty commit makes the server flush it soon. A logical
   * message would be faster, but Debezium would publish it.
   */
  private void awaitFlush(String lsn) throws BackupException, InterruptedException {
    server.probe().execute("SELECT pg_current_xact_id()");
    for (long start = System.nanoTime();
        session.is("pg_current_wal_flush_lsn() < '%s'".formatted(lsn));
        Thread.sleep(POLL_INTERVAL)) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new BackupException(
            Kind.SERVER, session.database() + " doesn't flush its WAL: check its disk");
      }
    }
  }

  public void drop() throws BackupException {
    session.execute("SELECT pg_drop_replication_slot('%s')".formatted(name));
  }
}
