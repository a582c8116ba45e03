package cutline.backup;

import static cutline.backup.Fixture.sql;
import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for Debezium's slots and settings. The connector stays stopped. */
@Tag("long")
class OutboxIT {

  private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots";
  private static final String TABLE = "\"Out'box\"\"; %s [x]: \\!\"";

  @AutoClose private static KafkaConnect connect;
  @AutoClose private static PostgresCluster server;
  private Fixture app;
  private Map<String, String> settings;

  @BeforeAll
  static void startServers(@TempDir Path directory) throws Exception {
    OutboxServers.requireDecoderbufs();
    connect = new KafkaConnect(Fixture.kafka(), directory, KafkaConnect.Release.CURRENT);
    // A transaction that sets synchronous_commit = on stays invisible after its commit is logged.
    server =
        new PostgresCluster(
            "wal_level = logical\nsynchronous_commit = off\nwal_writer_delay = 1s\nsynchronous_standby_names = offline");
  }

  @AfterEach
  void wipe() throws Exception {
    server.wipe();
  }

  @BeforeEach
  void start() throws Exception {
    app = new Fixture();
    app.createTopic(app.name, 1, Map.of());
    server.create("shop");
    server.execute("ALTER ROLE backup REPLICATION; ALTER ROLE app REPLICATION");
    shop(
        """
        CREATE TABLE %1$s (id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "Event" text,
          payload jsonb DEFAULT '{"a": 1}', "it's [a]: b" text[] DEFAULT '{"x y",NULL}',
          bits bit(3) DEFAULT '101', flag boolean DEFAULT true, bytes bytea DEFAULT '\\x00ff',
          size integer GENERATED ALWAYS AS (length("Event")) STORED UNIQUE);
        CREATE TABLE sale (id integer); CREATE PUBLICATION dbz_publication FOR TABLE %1$s, sale;
        """
                .formatted(TABLE)
            + insert("published"));
    settings = KafkaConnect.usualSettings(server, "shop");
    settings.put("table.include.list", "public.out.*");
  }

  private void createSlot(String plugin) throws Exception {
    shop("SELECT pg_create_logical_replication_slot('debezium', '%s')".formatted(plugin));
    settings.put("plugin.name", plugin);
    deploy(Map.of());
  }

  private void deploy(Map<String, String> changes) {
    Map<String, String> changed = new TreeMap<>(settings);
    changed.putAll(changes);
    connect.deleteAll();
    connect.createStopped("shop", changed);
  }

  private List<String> shop(String sql) throws Exception {
    return sql(server.url("shop", OWNER), sql);
  }

  private static String insert(@Nullable String event) {
    return "INSERT INTO %s (\"Event\") VALUES (%s);".formatted(TABLE, Sql.literal(event));
  }

  private String json(String url, String user, String inConnect) throws Exception {
    return Fixture.json(
        Map.of("shop", url),
        ", %s, 'topics': ['%s(_.*)?'], 'connect': {'url': '%s', 'operator': true%s}%s"
            .formatted(Fixture.kafkaJson(user), app.name, connect.url(), inConnect, app.extra));
  }

  private String source() throws Exception {
    return json(server.url("shop", BACKUP), "reader", "");
  }

  private Backup take() throws Exception {
    return Backup.take(Configuration.parse(source()), app.directory, BackupMethod.DUMP, _ -> {});
  }

  private void assertRefused(String words) throws Exception {
    assertThat(Check.of(Configuration.parse(source()), BackupMethod.DUMP).failures())
        .asString()
        .contains(words);
    assertThatThrownBy(this::take).hasMessageContaining(words);
  }

  /** Returns the restore's last words. It never succeeds, because nobody creates the connector. */
  private String restore(Backup backup, String url, String inConnect, Consumer<String> progress)
      throws Exception {
    try {
      backup.restore(Configuration.parse(json(url, "restorer", inConnect)), Trust.SIGNED, progress);
      throw new AssertionError("restored without a connector");
    } catch (BackupException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Returns the outbox's inserts in a slot, as PostgreSQL prints them. */
  private static List<String> inserts(PostgresCluster server) throws Exception {
    return sql(
        server.url("shop", SUPERUSER),
        """
        SET search_path = pg_catalog; CHECKPOINT;
        SELECT replace(data, ' trace[text]:null', '')
        FROM pg_copy_logical_replication_slot('debezium', 'peek', true, 'test_decoding'),
          pg_logical_slot_peek_changes(slot_name, NULL, NULL) WHERE data LIKE 'table public."Out%: INSERT: %'
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pgoutput", "decoderbufs"})
  void replaysUnpublishedEventsInOrderWithoutChangingTheTable(String plugin) throws Exception {
    createSlot(plugin);
    try (Session early = Fixture.session(server.url("shop", OWNER))) {
      early.execute("BEGIN; SAVEPOINT a;" + insert("began early"));
      shop(
          insert("7 chars")
              + insert("it's \\ $$ {fn é} ?\n" + "long".repeat(100_000))
              + insert(null)
              + insert("null"));
      shop("DELETE FROM %s; INSERT INTO sale VALUES (1)".formatted(TABLE));
      shop(insert("kept") + "UPDATE %s SET \"Event\" = 'updated'".formatted(TABLE));
      early.execute("COMMIT; BEGIN;" + insert("never committed"));
    }
    shop("ALTER TABLE %s ADD trace text".formatted(TABLE));
    shop(
        """
        CREATE FUNCTION hijack(integer, integer) RETURNS boolean LANGUAGE plpgsql AS $$BEGIN RAISE 'hijacked'; END$$;
        CREATE OPERATOR = (FUNCTION = hijack, LEFTARG = integer, RIGHTARG = integer);
        ALTER DATABASE shop SET search_path = public, pg_catalog
        """);
    assertThat(Check.of(Configuration.parse(source()), BackupMethod.DUMP).findings())
        .asString()
        .contains("would save 6 events from its slot");
    Backup backup = take();
    connect.deleteAll();

    try (PostgresCluster target = new PostgresCluster("wal_level = logical")) {
      String url = target.url("shop", SUPERUSER);
      // A second run overtakes the first just before its replay.
      FutureTask<String> overtake = new FutureTask<>(() -> restore(backup, url, "", _ -> {}));
      String fenced =
          restore(
              backup,
              url,
              "",
              sentence -> {
                if (sentence.startsWith("Restored and verified")) {
                  overtake.run();
                }
              });
      assertThat(overtake.isDone()).as(fenced).isTrue();
      assertThat(overtake.get()).contains("isn't finished");
      assertThat(fenced).doesNotContain("isn't finished");
      assertThat(restore(backup, url, "", _ -> {})).contains("isn't finished");

      assertThat(inserts(target)).hasSize(6).isEqualTo(inserts(server));
      String rows = "TABLE %s ORDER BY id".formatted(TABLE);
      assertThat(sql(url, rows)).isEqualTo(shop(rows));

      String second = target.url("staging", SUPERUSER);
      assertThat(restore(backup, second, "", _ -> {})).contains("which exists in shop");
      restore(backup, second, ", 'settings': {'shop': {'slot.name': 'staging'}}", _ -> {});
      assertThat(sql(url, SLOTS)).contains("debezium", "staging");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"pgoutput", "decoderbufs"})
  void waitsForACommitThatDebeziumSeesFirstAndLeavesNoSlotIfKilled(String plugin) throws Exception {
    createSlot(plugin);
    String ghost =
        "SET synchronous_commit = on; BEGIN; SAVEPOINT a; %s COMMIT".formatted(insert("ghost"));
    Thread.ofPlatform().daemon().start(new FutureTask<>(() -> shop(ghost)));
    String waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    Fixture.until(() -> !shop("SELECT pid" + waiting).isEmpty());
    shop("INSERT INTO sale VALUES (1)");
    try (var _ = Child.start("take", source(), app.directory)) {
      Fixture.until(() -> shop(SLOTS).size() == 2);
    }
    Fixture.until(() -> shop(SLOTS).equals(List.of("debezium")));

    app.extra = ", 'timeoutSeconds': 1";
    assertRefused("in the WAL but not yet visible");
    shop("SELECT pg_cancel_backend(pid)" + waiting);
    app.extra = "";
    assertThat(take().manifest().connectors().getFirst().events()).isOne();
  }

  /** The slot is read with a pinned {@code lc_monetary}, on the session that the dump then uses. */
  @Test
  void theBackupRecordsTheDatabasesOwnCurrency() throws Exception {
    Prerequisite.require(Files.exists(Path.of("/usr/share/i18n/locales/is_IS")), "locales");
    server.execute("CHECKPOINT"); // The server is about to be killed, and doesn't sync its commits.
    MoneyIT.install(server, "is_IS");
    server.shell("unset LOCPATH");
    server.execute("ALTER DATABASE shop SET lc_monetary = 'is_IS'");
    shop("CREATE TABLE invoice (amount money)");
    createSlot("pgoutput");
    assertThat(take().manifest().databases().values())
        .map(database -> requireNonNull(database.dump()).moneyDecimals())
        .containsExactly(0);
  }

  @Test
  void refusesAnOutboxThatCouldNotBeReplayed() throws Exception {
    createSlot("pgoutput");
    shop(insert("old") + "ALTER TABLE %s RENAME flag TO banner".formatted(TABLE));
    assertRefused("let Debezium catch up");
    server.execute("ALTER ROLE backup NOREPLICATION");
    assertRefused("ALTER ROLE backup REPLICATION");
    shop(
        """
        CREATE TABLE heir () INHERITS (%s);
        CREATE TRIGGER spy BEFORE UPDATE ON heir FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
        ALTER TABLE heir ENABLE REPLICA TRIGGER spy
        """
            .formatted(TABLE));
    assertRefused("would fire the trigger spy");
    shop("DROP TABLE heir");
    shop(
        "CREATE RULE echo AS ON INSERT TO %1$s DO ALSO NOTIFY echo; ALTER TABLE %1$s ENABLE ALWAYS RULE echo"
            .formatted(TABLE));
    assertRefused("would fire the rule echo");
    shop("ALTER TABLE %s DROP id, ADD id integer".formatted(TABLE));
    assertRefused("needs a primary key");
    shop("DROP PUBLICATION dbz_publication");
    assertRefused("captures no outbox");
    shop("SELECT pg_drop_replication_slot('debezium')");
    assertRefused("no usable slot debezium");
  }

  @Test
  void refusesAnythingButOutboxesUnlessItIsExcluded() throws Exception {
    createSlot("pgoutput");
    shop("SELECT pg_logical_emit_message(true, 'audit', '{}')");
    assertRefused("logical messages with the prefix \"audit\"");
    deploy(Map.of("table.include.list", "public.*"));
    assertRefused("captures public.sale");
    deploy(Map.of("transaction.boundary", "poll"));
    assertRefused("exactly-once");
    deploy(Map.of("transforms", ""));
    assertRefused("plain change data capture");

    app.extra = ", 'exclude': {'slots': ['debezium']}"; // That may mean another server's slot.
    assertRefused("plain change data capture");
    app.extra = ", 'exclude': {'connectors': ['shop']}";
    assertThat(take().manifest().coverage()).contains("left out   connector shop");
    connect.deleteAll();
    assertRefused("has the logical replication slot debezium");
  }

  @Test
  void aSlotHasOneReader() throws Exception {
    createSlot("pgoutput");
    String restored = "shop-restored-0123abcd";
    connect.createStopped(restored, settings);
    app.extra = ", 'exclude': {'connectors': ['shop.*']}";
    assertRefused("the last restore didn't create shop,");

    deploy(Map.of("database.hostname", "localhost"));
    connect.createStopped(restored, settings);
    app.extra = "";
    assertRefused("Only if one really reads another server");
    app.extra = ", 'exclude': {'connectors': ['shop']}";
    assertThat(take().manifest().connectors().getFirst().name()).isEqualTo(restored);

    connect.createStopped("other", settings);
    assertThatThrownBy(this::take).hasMessageEndingWith("delete one of them");
  }

  @Test
  void namesTheConnectorsThatItDoesNotSave() throws Exception {
    createSlot("pgoutput");
    connect.createStopped("other", KafkaConnect.usualSettings(server, "postgres"));
    assertThat(Check.of(Configuration.parse(source()), BackupMethod.DUMP).findings())
        .contains("not covered: connector other");
    assertThat(take().manifest().coverage()).contains("left out   connector other");
  }

  @Test
  void laterEventsInASurvivingTopicDoNotPassAsHeartbeats() throws Exception {
    shop("ALTER TABLE %s RENAME TO outbox".formatted(TABLE));
    settings.put("heartbeat.action.query", "INSERT INTO outbox DEFAULT VALUES");
    createSlot("pgoutput");
    Backup backup = take();
    connect.deleteAll();
    try (var producer = Fixture.producer(Map.of())) {
      var later = new ProducerRecord<String, String>(app.name, "after the cut");
      later.headers().add("id", new byte[] {'7'});
      producer.send(later).get();
    }
    assertThat(restore(backup, Fixture.postgres().url(app.copy, SUPERUSER), "", _ -> {}))
        .contains("is not empty");
  }

  @Test
  void refusesAConnectorInItsInitialSnapshot() throws Exception {
    createSlot("pgoutput");
    String offsets =
        "{'offsets': [{'partition': {'server': 'shop'}, 'offset': {'lsn': 1, 'snapshot': 'INITIAL'}}]}";
    connect.call("PATCH", "shop/offsets", offsets.replace('\'', '"'));
    try {
      assertRefused("hasn't finished its initial snapshot");
    } finally {
      connect.call("DELETE", "shop/offsets", "");
    }
  }

  @Test
  void keepsEventsWithOldTimestampsAndLetsTheRegistryStart() throws Exception {
    String schemas = app.name + "_schemas";
    app.createTopic(schemas, 1, Map.of("cleanup.policy", "compact"));
    shop(
        "ALTER TABLE %s ADD created timestamp DEFAULT now() - interval '30 days'".formatted(TABLE));
    settings.put("transforms.outbox.table.field.event.timestamp", "created");
    settings.put("value.converter.schema.registry.url", "http://127.0.0.1:1");
    createSlot("pgoutput");
    shop(insert("old"));
    Backup backup = take();
    connect.deleteAll();
    Fixture.deleteTopics(app.name);
    try (PostgresCluster target = new PostgresCluster("wal_level = logical");
        var registry = Fixture.producer(Map.of())) {
      String url = target.url("shop", SUPERUSER);
      assertThat(restore(backup, url, "", app.said::add)).contains("start the schema registry");
      assertThat(app.said).anyMatch(line -> line.contains("retention.ms=604800000 again"));
      registry
          .send(new ProducerRecord<>(schemas, "{\"keytype\":\"NOOP\",\"magic\":0}", null))
          .get();
      assertThat(restore(backup, url, "", _ -> {})).contains("have your operator create");
    }
  }

  @Test
  void neverGuessesWhichOfTwoDatabasesAConnectorReads() throws Exception {
    settings.put("database.hostname", "localhost");
    createSlot("pgoutput");
    try (PostgresCluster twin = new PostgresCluster("wal_level = logical")) {
      twin.create("shop");
      sql(
          twin.url("shop", SUPERUSER),
          "SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')");
      String both =
          source()
              .replace(
                  "\"shop\":",
                  "\"twin\": {\"url\": \"%s\"}, \"shop\":".formatted(twin.url("shop", BACKUP)));
      assertThat(Check.of(Configuration.parse(both), BackupMethod.DUMP).failures())
          .singleElement()
          .asString()
          .contains("could be reading database shop or twin");
      String declared = both.replace("\"operator\": true", "\"databases\": {\"shop\": \"shop\"}");
      assertThat(Check.of(Configuration.parse(declared), BackupMethod.DUMP).failures())
          .singleElement()
          .asString()
          .contains("database twin has the logical replication slot");
    }
  }
}
