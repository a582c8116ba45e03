package cutline.services;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Tests the SQL functions with which services in other languages send and receive messages. */
class InboxTest extends ServiceFixture {

  /** Adds messages whose keys are the first letters of their texts. */
  private static DataSource inbox(String name, String... texts) throws Exception {
    DataSource database = database(name);
    try (Connection connection = database.getConnection()) {
      for (String text : texts) {
        Inbox.add(connection, "sender", message(text.substring(0, 1), text));
      }
    }
    return database;
  }

  private static List<String> receive(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    return Sql.query(
        connection,
        row -> row.getString(1),
        "SELECT convert_from(payload, 'UTF8') FROM cutline.receive()");
  }

  @Test
  void instancesShareTheInboxAndKeepTheOrderOfEachKey() throws Exception {
    DataSource database = inbox("shared-inbox", "a1", "a2", "b1");
    try (Connection first = database.getConnection();
        Connection second = database.getConnection()) {
      assertThat(receive(first)).containsExactly("a1");
      assertThat(receive(second)).containsExactly("b1");
      assertThat(receive(second)).isEmpty();
      first.rollback();
      assertThat(receive(second)).containsExactly("a1");
      assertThat(receive(first)).isEmpty();
      second.commit();
      assertThat(receive(first)).containsExactly("a2");
      assertThat(Inbox.of(database).waiting()).isOne();
    }
  }

  @Test
  void postponingDoesNotWaitForAnotherInstance() throws Exception {
    DataSource database = inbox("taken-again", "a1");
    try (Connection other = database.getConnection()) {
      assertThat(receive(other)).containsExactly("a1");
      assertThat(read(database, "SELECT cutline.postpone(1)::text")).containsExactly("false");
      other.rollback();
      assertThat(read(database, "SELECT cutline.postpone(1)::text")).containsExactly("true");
      assertThat(receive(other)).isEmpty();
    }
  }

  @Test
  void aPostponedMessageHoldsUpOnlyItsKey() throws Exception {
    DataSource database = inbox("postponed", "a1", "a2", "b1");
    execute(database, "UPDATE cutline.inbox SET retry_at = now() + '1 day' WHERE id = 1");
    try (Connection connection = database.getConnection()) {
      assertThat(receive(connection)).containsExactly("b1");
      assertThat(receive(connection)).isEmpty();
      execute(database, "UPDATE cutline.inbox SET retry_at = now() WHERE id = 1");
      assertThat(receive(connection)).containsExactly("a1");
    }
  }

  /**
   * While a dump is running, the database keeps the rows of received messages. An uncommitted
   * deletion has the same effect.
   */
  @Test
  void waitingMessagesDoNotEachSearchTheReceivedOnes() throws Exception {
    DataSource database = inbox("long-queue", nCopies(400, "a").toArray(String[]::new));
    String rowsRead =
        "SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index WHERE indrelid = 'cutline.inbox'::regclass";
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      run(connection, "DELETE FROM cutline.inbox WHERE id <= 200; SELECT cutline.postpone(201)");
      assertThat(receive(connection)).isEmpty();
      assertThat(Sql.number(connection, rowsRead)).isBetween(400L, 4_000L);
    }
  }

  @Test
  void sendsTextAsItIs() throws Exception {
    DataSource database = database("sends-text");
    read(database, "SELECT cutline.send('other', 'text', NULL, 'Größe \\\\ \\n')");
    assertThat(read(database, "SELECT convert_from(payload, 'UTF8') FROM cutline.outbox"))
        .containsExactly("Größe \\\\ \\n");
  }

  @Test
  void longKeysCountTowardTheSizeOfABatch() throws Exception {
    DataSource database = database("long-keys");
    read(
        database,
        "SELECT cutline.send('a', 't', repeat('k', 890000), '') FROM generate_series(1, 12)");
    List<Outbox.Row> batch =
        new Database(database)
            .transaction(connection -> Outbox.unnumbered(connection, new Horizon(), 0));
    assertThat(batch).hasSize(Outbox.MAX_BYTES / 890_000 + 1);
  }

  @Test
  void aServiceWithoutARelayIsBlocked() throws Exception {
    DataSource database = database("no-relay");
    Service service = idle("no-relay", database);
    assertThat(service.status().blocked()).isNull();
    execute(database, "UPDATE cutline.service SET relay_ready = false");
    assertThat(service.status().blocked()).contains("Kafka");
  }

  /** Any of these messages would hold up the messages behind it forever. */
  @Test
  void refusesMessagesThatTheRelayCouldNotSend() throws Exception {
    DataSource database = database("refuses");
    for (String arguments :
        List.of(
            "'a.b', 't', 'k', ''",
            "E'a\\n', 't', 'k', ''",
            "'', 't', 'k', ''",
            "NULL, 't', 'k', ''",
            "'a', 't', 'k', NULL",
            "'a', 't', 'k', '', ARRAY['name']",
            "'a', 't', 'k', '', ARRAY['name', NULL]",
            "'a', 't', 'k', '', ARRAY[['a', 'b'], ['c', 'd']]",
            "'a', 't', NULL, repeat('x', %d)".formatted(Service.MAX_BYTES))) {
      assertThatThrownBy(
              () -> read(database, "SELECT cutline.send(%s)".formatted(arguments)),
              arguments.replace("%", "%%"))
          .isInstanceOf(SQLException.class);
    }
    read(
        database,
        "SELECT cutline.send('a', 't', NULL, repeat('x', %d))".formatted(Service.MAX_BYTES - 1));
  }
}
