package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.services.Envelope.Confirmation;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cutline's tables are usually almost empty, so their statistics are wrong during a backlog. */
class QueryPlansTest extends ServiceFixture {

  private static final String FILL =
      """
      INSERT INTO cutline.outbox (receiver, type, headers, payload, partition, number, previous)
      SELECT 'stopped', '', '{}', '', 0, n, 0 FROM generate_series(1, %1$s) n;
      INSERT INTO cutline.sent SELECT 'stopped' || n, 0 FROM generate_series(1, %1$s) n
      """;

  private static final String EMPTY = "DELETE FROM cutline.outbox; DELETE FROM cutline.sent";

  private static final String ROWS_READ =
      "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relnamespace = 'cutline'::regnamespace";

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "100, false", "100, true"})
  void aMessageIsSentAndConfirmedWithoutReadingTheBacklog(int analyzed, boolean isEmptied)
      throws Exception {
    String name = "plans-%s-%s".formatted(analyzed, isEmptied);
    DataSource source = database(name);
    execute(source, FILL.formatted(analyzed) + (isEmptied ? ";" + EMPTY : ""));
    execute(source, "ANALYZE cutline.outbox, cutline.sent");
    execute(source, EMPTY);
    Relay relay = new Relay(idle(name, source), new Database(source), "test");
    execute(source, FILL.formatted(2_000));
    send(source, "other", "one");
    long rows =
        new Database(source)
            .transaction(connection -> {
              long before = Sql.number(connection, ROWS_READ);
              Outbox.Row row = relay.number(connection).getFirst();
              long checksum = Received.Position.NONE.next(row.fingerprint()).checksum();
              Confirmations.apply(
                  connection,
                  List.of(new Confirmation("other", row.channel().partition(), 1, checksum, 0)));
              return Sql.number(connection, ROWS_READ) - before;
            });
    assertThat(rows).isBetween(1L, 500L);
  }

  @Test
  void aMessageIsPostponedWithoutReadingTheBacklog() throws Exception {
    DataSource source = database("plans-inbox");
    String fill =
        "INSERT INTO cutline.inbox (sender, type, headers, payload) SELECT 'a', '', '{}', '' FROM generate_series(1, ?)";
    String postpone = "SELECT count(*) FROM generate_series(1, ?) id WHERE cutline.postpone(id)";
    try (OpenTransaction transaction = new Database(source).open()) {
      Connection connection = transaction.connection();
      Sql.update(connection, fill, 1);
      Sql.update(connection, "ANALYZE cutline.inbox");
      Sql.number(connection, postpone, 10); // PostgreSQL keeps the plan after five calls.
      Sql.update(connection, fill, 2_000);
      long before = Sql.number(connection, ROWS_READ);
      assertThat(Sql.number(connection, postpone, 1)).isOne();
      assertThat(Sql.number(connection, ROWS_READ) - before).isBetween(1L, 500L);
    }
  }
}
