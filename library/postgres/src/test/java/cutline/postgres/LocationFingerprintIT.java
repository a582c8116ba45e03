package cutline.postgres;

import static cutline.postgres.Databases.follow;
import static cutline.postgres.Databases.put;
import static cutline.postgres.Databases.refusal;
import static cutline.postgres.Databases.source;
import static cutline.postgres.Databases.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.contract.Contents;
import cutline.runtime.store.Store;
import cutline.servers.PostgresCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

@SuppressWarnings("NullAway.Init") // JUnit starts the server.
@Tag("long")
class LocationFingerprintIT {

  private static final Schema LIVE = Schema.named("live");
  private static final String RELOAD_ROWS =
      "WITH gone AS (DELETE FROM live.cutline_entry RETURNING *) INSERT INTO live.cutline_entry TABLE gone";
  private static final String RELOAD_TABLES =
      """
      ALTER SCHEMA live RENAME TO old; CREATE SCHEMA live AUTHORIZATION app; SET ROLE app;
      CREATE TABLE live.cutline_version AS TABLE old.cutline_version;
      CREATE TABLE live.cutline_member (LIKE old.cutline_member INCLUDING ALL);
      CREATE TABLE live.cutline_entry (LIKE old.cutline_entry INCLUDING ALL);
      INSERT INTO live.cutline_member TABLE old.cutline_member;
      INSERT INTO live.cutline_entry TABLE old.cutline_entry
      """;

  private static PostgresCluster server;

  private final PGSimpleDataSource source = source(server);
  private final List<String> reports = new ArrayList<>();

  @BeforeAll
  static void startServer() throws Exception {
    server = new PostgresCluster();
    server.create("bank");
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.close();
  }

  @BeforeEach
  void create() throws Exception {
    sql(server, "DROP SCHEMA IF EXISTS live, old CASCADE; CREATE SCHEMA live AUTHORIZATION app");
    try (Store store = open()) {
      assertThat(store.isAtRecordedLocation()).isFalse();
      store.commit(put("a"));
    }
  }

  private Store open() throws Exception {
    return PostgresStore.open(source, LIVE, "A", reports::add);
  }

  private Store openWithoutClaim() throws Exception {
    return new PostgresStore(source, LIVE, "A", null, reports::add, () -> {});
  }

  private boolean isAtRecordedLocation() throws Exception {
    try (Store store = open()) {
      assertThat(Contents.of(store, "")).containsOnlyKeys("a");
      return store.isAtRecordedLocation();
    }
  }

  private void recordLocation() throws Exception {
    try (Store store = open()) {
      store.recordLocation();
    }
  }

  private void trust() throws Exception {
    try (Store store = open()) {
      follow(server, store.howToTrust());
    }
  }

  @Test
  void aNewStoreCountsAsMovedUntilItsLocationIsRecorded() throws Exception {
    assertThat(isAtRecordedLocation()).isFalse();
    recordLocation();
    assertThat(isAtRecordedLocation()).isTrue();
    assertThat(reports).isEmpty();
  }

  @Test
  void maintenanceAndACrashOfTheServerDoNotMoveTheStore() throws Exception {
    recordLocation();
    sql(server, "VACUUM (FULL, FREEZE) live.cutline_entry, live.cutline_member");
    server.kill();
    server.start();
    assertThat(isAtRecordedLocation()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {RELOAD_ROWS, RELOAD_TABLES})
  void aReloadedStoreHasMoved(String reload) throws Exception {
    recordLocation();
    sql(server, reload);
    assertThat(isAtRecordedLocation()).isFalse();
    assertThat(isAtRecordedLocation()).isFalse();
    recordLocation();
    assertThat(isAtRecordedLocation()).isTrue();
  }

  /** The statement has the format of version 0.1.0, so don't adapt it to a new one. */
  @Test
  void aLocationThatAnEarlierVersionHasRecordedStillCounts() throws Exception {
    sql(
        server,
        """
        UPDATE live.cutline_entry SET value = convert_to(format('%s/%s/%s %s f %s',
          (pg_control_system()).system_identifier, (SELECT oid FROM pg_database WHERE datname = 'bank'),
          'live.cutline_member'::regclass::oid, left(pg_walfile_name(pg_current_wal_lsn()), 8),
          pg_current_xact_id()::xid), 'UTF8') WHERE key <> 'a'
        """);
    assertThat(isAtRecordedLocation()).isTrue();
  }

  /** Amazon Aurora is reported to raise these errors. */
  @ParameterizedTest
  @ValueSource(strings = {"object_not_in_prerequisite_state", "feature_not_supported"})
  void withoutATimelineARestartOfTheServerMovesAStoreThatIsNotOpen(String error) throws Exception {
    recordLocation();
    sql(
        server,
        """
        ALTER FUNCTION pg_current_wal_lsn RENAME TO hidden;
        CREATE FUNCTION pg_catalog.pg_current_wal_lsn() RETURNS pg_lsn LANGUAGE plpgsql AS 'BEGIN RAISE %s; END'
        """
            .formatted(error));
    try {
      try (Store store = open()) {
        assertThat(store.isAtRecordedLocation()).isFalse();
        store.recordLocation();
        server.kill();
        server.start();
        store.checkOwner();
      }
      assertThat(reports).filteredOn(line -> line.contains("may go unnoticed")).hasSize(1);
      assertThat(isAtRecordedLocation()).isTrue();
      server.kill();
      server.start();
      assertThat(isAtRecordedLocation()).isFalse();
      trust();
      assertThat(isAtRecordedLocation()).isTrue();
    } finally {
      sql(
          server,
          "DROP FUNCTION pg_current_wal_lsn; ALTER FUNCTION hidden RENAME TO pg_current_wal_lsn");
    }
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void aCopyOfTheDatabaseHasMoved() throws Exception {
    recordLocation();
    server.execute("CREATE DATABASE copy TEMPLATE bank OWNER app");
    source.setDatabaseName("copy");
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void aStoreWithoutARecordedLocationGetsOneWithTheClaim() throws Exception {
    sql(server, "DELETE FROM live.cutline_entry WHERE key <> 'a'");
    try (Store store = openWithoutClaim()) {
      assertThat(store.isAtRecordedLocation()).isTrue();
      assertThat(sql(server, "SELECT count(*) FROM live.cutline_entry")).isEqualTo("1");
    }
    assertThat(isAtRecordedLocation()).isTrue();
    assertThat(isAtRecordedLocation()).isTrue();
    sql(server, RELOAD_TABLES);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void anOperatorCanTrustOneMemberOnce() throws Exception {
    PostgresStore.open(source, LIVE, "B", reports::add).close();
    trust();
    openWithoutClaim().close();
    assertThat(isAtRecordedLocation()).isTrue();
    assertThat(isAtRecordedLocation()).isTrue();
    assertThat(reports).singleElement().asString().contains("is trusted");
    sql(server, RELOAD_ROWS);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void trustIsNotCopied() throws Exception {
    trust();
    sql(server, RELOAD_TABLES);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void aLossThatTheOwnerHasNoticedIsRefusedUntilAnOperatorAcceptsIt() throws Exception {
    for (int loss = 0; loss < 2; loss++) {
      try (Store store = open()) {
        store.recordLocation();
        sql(server, "UPDATE live.cutline_member SET commits = commits - 1");
        assertThatThrownBy(store::checkOwner).hasMessageContaining("has lost confirmed commits");
      }
      follow(server, refusal(source, LIVE, "A"));
      assertThat(isAtRecordedLocation()).isFalse();
      assertThat(reports).hasSize(loss + 1).allMatch(line -> line.contains("accepted a loss"));
    }
  }
}
