package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.PinnedDatabase;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.zip.GZIPOutputStream;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;
import tools.jackson.databind.json.JsonMapper;

/**
 * The channel from an outbox to Debezium: the log between Debezium's slot and the cut. An event
 * that was inserted and deleted in one transaction exists nowhere else.
 *
 * <p>The slot is copied before the cut, so all events before the copy's position are in Kafka by
 * then. The copy is temporary: the server drops it when the session ends, even if this process is
 * killed.
 */
public final class SlotCopy {

  /** Limits both the decoding and how long a frozen backup can make the server keep its log. */
  public static final Duration TIMEOUT = Duration.ofMinutes(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  static final String NO_RIGHT =
      """
      SELECT 'doesn''t let its role create a slot: run ALTER ROLE ' || quote_ident(current_user) || ' REPLICATION'
        FROM pg_roles WHERE rolname = current_user AND NOT (rolsuper OR rolreplication
          OR coalesce(pg_has_role(to_regrole('rds_replication'), 'USAGE'), false));
      """;

  private static final String REFUSALS =
      """
      SELECT 'has no usable pgoutput slot named ' || %1$s || ': check the connector''s slot.name and plugin.name'
        WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = %1$s AND database = current_database()
          AND plugin = 'pgoutput' AND wal_status <> 'lost');
      SELECT 'doesn''t publish ' || %3$s || ' in ' || %2$s || ': check the names, and write the table as SCHEMA.TABLE'
        WHERE NOT EXISTS (SELECT FROM pg_publication_tables WHERE pubname = %2$s AND schemaname || '.' || tablename = %3$s);
      SELECT 'needs a primary key on ' || %3$s || ', so that its events can be replayed'
        FROM pg_class c WHERE oid = %4$s AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary);
      SELECT 'would fire the trigger ' || tgname || ' again when it replays events: enable it without ALWAYS or REPLICA'
        FROM pg_trigger WHERE tgrelid = %4$s AND tgenabled IN ('A', 'R');
      """;

  static final String NO_SPARE_SLOT =
      """
      SELECT 'has no spare replication slot: raise max_replication_slots'
      FROM pg_replication_slots HAVING count(*) >= current_setting('max_replication_slots')::integer
      """;

  private static final String CHANGES =
      """
      COPY (SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('%s', '%s', NULL,
        'proto_version', '1', 'publication_names', quote_ident(%s))) TO STDOUT
      """;

  private final Session session;
  private final Manifest.Outbox outbox;
  private final String name = "cutline_" + UUID.randomUUID().toString().replace('-', '_');

  public static List<String> refusals(Session session, Manifest.Outbox outbox)
      throws BackupException {
    return session.texts(
        REFUSALS.formatted(
                Sql.literal(outbox.slot()),
                Sql.literal(outbox.publication()),
                Sql.literal(outbox.table()),
                OutboxTable.oid(outbox))
            + NO_RIGHT
            + NO_SPARE_SLOT);
  }

  public SlotCopy(Session session, Manifest.Outbox outbox) throws BackupException {
    this.session = session;
    this.outbox = outbox;
    session.execute(
        "SET intervalstyle = postgres; SET extra_float_digits = 3; SET tcp_user_timeout = 60000; SET idle_session_timeout = "
            + TIMEOUT.toMillis());
    session.execute(
        "SELECT pg_copy_logical_replication_slot(%s, '%s', true)"
            .formatted(Sql.literal(outbox.slot()), name));
  }

  /**
   * Saves the inserted rows as gzipped lines of JSON. Returns {@code false} if the log has an event
   * that the pinned snapshot lacks. Debezium may have published it, so the cut is invalid.
   */
  public boolean save(PinnedDatabase pinned, Path file)
      throws BackupException, IOException, InterruptedException {
    awaitFlush(pinned.secondLsn());
    List<String> columns =
        pinned.session().texts(OutboxTable.columns(outbox, "attname", "attgenerated = ''"));
    List<String> generated =
        pinned.session().texts(OutboxTable.columns(outbox, "attname", "attgenerated <> ''"));
    List<String> required =
        pinned
            .session()
            .texts(OutboxTable.columns(outbox, "attname", "attnotnull AND NOT atthasdef"));
    List<String> oids =
        pinned
            .session()
            .texts(
                "SELECT %1$s UNION SELECT relid::oid FROM pg_partition_tree(%1$s)"
                    .formatted(OutboxTable.oid(outbox)));
    OutboxDecoder decoder = new OutboxDecoder(outbox.table(), oids);
    boolean isValid = true;
    try (OutputStream plain = Files.newOutputStream(file);
        OutputStream out = new GZIPOutputStream(plain)) {
      session.connection().setNetworkTimeout(Runnable::run, (int) TIMEOUT.toMillis());
      CopyOut changes =
          session
              .connection()
              .unwrap(PGConnection.class)
              .getCopyAPI()
              .copyOut(
                  CHANGES.formatted(name, pinned.secondLsn(), Sql.literal(outbox.publication())));
      while (changes.readFromCopy() instanceof byte[] line) {
        if (decoder.decode(HexFormat.of().parseHex(new String(line, UTF_8).strip()))
            instanceof OutboxDecoder.Insert insert) {
          generated.forEach(insert.row()::remove);
          if (!columns.containsAll(insert.row().keySet())
              || required.stream().anyMatch(column -> insert.row().get(column) == null)) {
            throw session
                .database()
                .refused(
                    "has events whose columns differ from those of %s: publish all columns, and let Debezium catch up"
                        .formatted(outbox.table()));
          }
          isValid &= pinned.sees(insert.transaction());
          out.write(JsonMapper.shared().writeValueAsBytes(insert.row()));
          out.write('\n');
        }
      }
    } catch (SQLException e) {
      throw Connections.failed(session.database(), e);
    }
    return isValid;
  }

  /**
   * Decoding sees only the flushed log. An empty commit makes the server flush it soon. A logical
   * message would be faster, but Debezium would publish it.
   */
  private void awaitFlush(String lsn) throws BackupException, InterruptedException {
    session.execute("SELECT pg_current_xact_id()");
    for (long start = System.nanoTime();
        session.is("pg_current_wal_flush_lsn() < '%s'".formatted(lsn));
        Thread.sleep(POLL_INTERVAL)) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new BackupException(
            Kind.SERVER, session.database() + " doesn't flush its log: check its disk");
      }
    }
  }

  public void close() {
    session.close();
  }
}
