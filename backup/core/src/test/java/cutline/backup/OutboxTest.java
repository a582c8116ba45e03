package cutline.backup;

import static cutline.backup.Fixture.postgres;
import static cutline.backup.Fixture.sql;
import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.debezium.OutboxDecoder;
import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Pin;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.servers.PostgresCluster;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules for Debezium's slots. A connector isn't needed for these. */
@Tag("long")
class OutboxTest {

  private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots";

  @AutoClose private PostgresCluster server;
  private Fixture app;

  @BeforeEach
  void start() throws Exception {
    Fixture.requireClientPrograms();
    app = new Fixture();
    app.createTopic(app.name, 1, Map.of());
    // A transaction that sets synchronous_commit = on stays invisible after its commit is in the
    // log.
    server =
        new PostgresCluster(
            "wal_level = logical\nsynchronous_commit = off\nwal_writer_delay = 2s\nsynchronous_standby_names = offline");
    server.create("shop");
    shop(
        """
        CREATE TABLE "Outbox" (id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "Event" text, payload jsonb DEFAULT '{"a": 1}',
          size integer GENERATED ALWAYS AS (length("Event")) STORED UNIQUE);
        CREATE TABLE sale (id integer); CREATE PUBLICATION dbz_publication FOR TABLE "Outbox", sale;
        """
            + insert("published"));
    sql(
        server.url("shop", SUPERUSER),
        "SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')");
    server.execute("ALTER ROLE backup REPLICATION");
  }

  private List<String> shop(String sql) throws Exception {
    return sql(server.url("shop", OWNER), sql);
  }

  private static String insert(@Nullable String event) {
    return "INSERT INTO \"Outbox\" (\"Event\") VALUES (%s);".formatted(Sql.literal(event));
  }

  private String json(String url, String user) throws Exception {
    return "{'databases': {'shop': {'url': '%s', 'debezium': {'table': 'public.Outbox'}}}, %s, 'topics': ['%s']%s}"
        .formatted(url, Fixture.kafkaJson(user), app.name, app.extra)
        .replace('\'', '"');
  }

  private Backup take() throws Exception {
    return Backup.take(
        Configuration.parse(json(server.url("shop", BACKUP), "reader")),
        app.directory,
        Pin.DUMP,
        _ -> {});
  }

  @Test
  void replaysUnpublishedEventsInOrderWithoutChangingTheTable() throws Exception {
    String odd = "it's \\ $$ {fn é} ?\n" + "long".repeat(100_000);
    try (Session early = Fixture.session(server.url("shop", OWNER))) {
      early.execute("BEGIN; SAVEPOINT a;" + insert("began early"));
      shop(
          insert("7 chars")
              + insert(odd)
              + insert(null)
              + "DELETE FROM \"Outbox\"; INSERT INTO sale VALUES (1)");
      shop(insert("kept") + "UPDATE \"Outbox\" SET \"Event\" = 'updated'");
      early.execute("COMMIT; BEGIN;" + insert("never committed"));
    }
    shop("ALTER TABLE \"Outbox\" ADD trace text");
    shop(
        "ALTER TABLE \"Outbox\" RENAME TO old; INSERT INTO old (\"Event\") VALUES ('old name'); ALTER TABLE old RENAME TO \"Outbox\"");
    Backup backup = take();
    // A second run overtakes the first just before its replay.
    FutureTask<?> overtake =
        new FutureTask<>(() -> {
          app.restore(backup);
          return true;
        });
    Configuration target =
        Configuration.parse(json(postgres().url(app.copy, SUPERUSER), "restorer"));
    assertThatThrownBy(() ->
            backup.restore(
                target,
                Trust.SIGNED,
                sentence -> {
                  if (sentence.startsWith("Restored and verified")) {
                    overtake.run();
                  }
                }))
        .isInstanceOf(BackupException.class);
    overtake.get(0, TimeUnit.SECONDS);
    app.restore(backup);

    OutboxDecoder decoder = new OutboxDecoder("public.Outbox", List.of());
    List<@Nullable String> events = new ArrayList<>();
    for (String hex :
        sql(
            postgres().url(app.copy, SUPERUSER),
            "CHECKPOINT; SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('debezium', NULL, NULL, 'proto_version', '1', 'publication_names', 'dbz_publication')")) {
      if (decoder.decode(HexFormat.of().parseHex(hex)) instanceof OutboxDecoder.Insert insert) {
        assertThat(insert.row()).containsEntry("payload", "{\"a\": 1}");
        events.add(insert.row().get("Event"));
      }
    }
    assertThat(events).containsExactly("7 chars", odd, null, "kept", "began early", "old name");
    assertThat(app.sqlInCopy("TABLE \"Outbox\" ORDER BY id"))
        .isEqualTo(shop("TABLE \"Outbox\" ORDER BY id"));

    String second = json(postgres().url(app.copy + 2, SUPERUSER), "restorer");
    assertThatThrownBy(() -> backup.restore(Configuration.parse(second), Trust.SIGNED, _ -> {}))
        .hasMessageContaining("which exists in " + app.copy);
    backup.restore(
        Configuration.parse(second.replace("\"table\"", "\"slot\": \"staging\", \"table\"")),
        Trust.SIGNED,
        _ -> {});
    assertThat(app.sql(SLOTS)).contains("debezium", "staging");
  }

  @Test
  void waitsForACommitThatDebeziumSeesFirstAndLeavesNoSlotIfKilled() throws Exception {
    Thread.ofPlatform()
        .daemon()
        .start(
            new FutureTask<>(() ->
                shop(
                    "SET synchronous_commit = on; BEGIN; SAVEPOINT a;"
                        + insert("ghost")
                        + "COMMIT")));
    String waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    Fixture.until(() -> !shop("SELECT pid" + waiting).isEmpty());
    shop("INSERT INTO sale VALUES (1)");
    try (var _ = Child.start("take", json(server.url("shop", BACKUP), "reader"), app.directory)) {
      Fixture.until(() -> shop(SLOTS).size() == 2);
    }
    Fixture.until(() -> shop(SLOTS).equals(List.of("debezium")));

    app.extra = ", 'timeoutSeconds': 1";
    assertThatThrownBy(this::take).hasMessageContaining("in the log but not yet visible");
    shop("SELECT pg_cancel_backend(pid)" + waiting);
    app.extra = "";
    take();
  }

  @Test
  void refusesAnOutboxThatCouldNotBeReplayed() throws Exception {
    shop(insert("old") + "ALTER TABLE \"Outbox\" RENAME payload TO body");
    assertThatThrownBy(this::take).hasMessageContaining("let Debezium catch up");
    shop("ALTER TABLE \"Outbox\" DROP id; DROP PUBLICATION dbz_publication");
    server.execute("ALTER ROLE backup NOREPLICATION; SELECT pg_drop_replication_slot('debezium')");
    assertThat(
            Check.of(Configuration.parse(json(server.url("shop", BACKUP), "reader")), Pin.DUMP)
                .failures())
        .asString()
        .contains(
            "ALTER ROLE backup REPLICATION",
            "needs a primary key",
            "doesn't publish",
            "no usable pgoutput slot");
  }
}
