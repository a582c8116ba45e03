package cutline.postgres;

import static cutline.postgres.Databases.TIMEOUT;
import static cutline.postgres.Databases.commitInBackground;
import static cutline.postgres.Databases.follow;
import static cutline.postgres.Databases.put;
import static cutline.postgres.Databases.refusal;
import static cutline.postgres.Databases.source;
import static cutline.postgres.Databases.sql;
import static cutline.postgres.Schema.OF_SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.runtime.contract.Contents;
import cutline.runtime.store.Store;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit starts the servers.
class FailoverIT {

  private static final String WAITING =
      "SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND usename = 'app'";

  @AutoClose private PostgresCluster primary;
  @AutoClose private PostgresCluster replica;
  @AutoClose private Store store;
  private PGSimpleDataSource source;

  /** The role's settings would confirm commits too early, and hide the warning that says so. */
  @BeforeEach
  void start() throws Exception {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    primary = new PostgresCluster("log_connections = on");
    primary.create("bank");
    sql(primary, "ALTER ROLE app SET synchronous_commit = off");
    sql(primary, "ALTER ROLE app SET client_min_messages = error");
    source = source(primary);
    store = PostgresStore.open(source, OF_SESSION, "A", _ -> {});
    replica = primary.standby();
    source.setServerNames(new String[] {"127.0.0.1", "127.0.0.1"});
    source.setPortNumbers(new int[] {primary.port(), replica.port()});
  }

  private void makeSynchronous() throws Exception {
    sql(primary, "ALTER SYSTEM SET synchronous_standby_names = '*'");
    primary.kill();
    primary.start();
    replica.kill(); // Otherwise, it would reconnect only after five seconds.
    replica.start();
    store.commit(put("before"));
  }

  /** In both cases, the primary has the commit. A terminated session also loses the answer. */
  @ParameterizedTest
  @ValueSource(strings = {"pg_cancel_backend", "pg_terminate_backend"})
  void aCommitIsRepeatedUntilTheReplicaHasIt(String interruption) throws Exception {
    makeSynchronous();
    replica.kill();
    Future<String> commit = commitInBackground(store, "during");
    String waitingCommit = WAITING.replace("pid", "pid || ' ' || query_start");
    String first =
        await().atMost(TIMEOUT).until(() -> sql(primary, waitingCommit), found -> !found.isEmpty());
    sql(primary, "SELECT %s(%s)".formatted(interruption, first.split(" ", 2)[0]));
    await()
        .atMost(TIMEOUT)
        .until(
            () -> sql(primary, waitingCommit), found -> !found.isEmpty() && !found.equals(first));
    assertThat(commit).isNotDone();

    replica.start();
    commit.get();
    primary.kill();
    sql(replica, "SELECT pg_promote()");
    store.commit(put("after"));
    assertThat(Contents.of(store, "")).containsOnlyKeys("before", "during", "after");
  }

  /** Its first write times out, and the abandoned session keeps the lock while it waits. */
  @Test
  void aStartWaitsForTheReplicaDespiteItsOwnLock() throws Exception {
    makeSynchronous();
    store.close();
    replica.kill();
    FutureTask<Store> start =
        new FutureTask<>(() -> PostgresStore.open(source, OF_SESSION, "A", _ -> {}));
    Thread.ofPlatform().daemon().start(start);
    String waitsForLock = "SELECT query_start FROM pg_stat_activity WHERE wait_event = 'advisory'";
    Set<String> attempts = new HashSet<>(Set.of(""));
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          attempts.add(sql(primary, waitsForLock));
          return attempts.size() > 2;
        });
    replica.start();
    store = start.get();
    assertThat(Contents.of(store, "")).containsOnlyKeys("before");
  }

  @Test
  void closingEndsTheWaitForAnAnswer() throws Exception {
    makeSynchronous();
    replica.kill();
    Future<String> commit = commitInBackground(store, "during");
    await().atMost(TIMEOUT).until(() -> !sql(primary, WAITING).isEmpty());
    store.close();
    assertThatThrownBy(commit::get).hasMessageContaining("closed while it waited");
    assertThatThrownBy(() -> store.commit(put("after"))).hasMessage("the store is closed");
  }

  @Test
  void anOldPrimaryThatReturnsReadOnlyIsNotBelieved() throws Exception {
    primary.kill();
    sql(replica, "SELECT pg_promote()");
    store.commit(put("new"));
    replica.kill();
    primary.shell("touch data/standby.signal && : >log");
    primary.start();

    Future<String> commit = commitInBackground(store, "during");
    primary.shell(
        "timeout 120 sh -c 'until [ $(grep -c \"authorized: user=app\" log) -gt 1 ]; do sleep 0.1; done'");
    assertThat(commit).as("after two connections to the old primary").isNotDone();
    source.setTargetServerType("primary");
    replica.start();
    commit.get();
    assertThat(Contents.of(store, "")).containsOnlyKeys("new", "during");
  }

  @Test
  void anAsynchronousReplicaThatHasLostCommitsStopsTheMember() throws Exception {
    replica.kill();
    store.commit(put("lost"));
    primary.kill();
    replica.start();
    sql(replica, "SELECT pg_promote()");
    assertThatThrownBy(() -> store.commit(put("after")))
        .hasMessageStartingWith("the database has lost confirmed commits (it has 1 of 2)");
    assertThat(refusal(source, OF_SESSION, "A")).startsWith("the database has lost confirmed");
  }

  private void failOver() throws Exception {
    String end = sql(primary, "SELECT pg_current_wal_flush_lsn()");
    await()
        .atMost(TIMEOUT)
        .until(
            () -> sql(replica, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(end)),
            "t"::equals);
    primary.kill();
    sql(replica, "SELECT pg_promote()");
  }

  private boolean isAtRecordedLocationAfterRestart() throws Exception {
    store.close();
    store = PostgresStore.open(source, OF_SESSION, "A", _ -> {});
    return store.isAtRecordedLocation();
  }

  @Test
  void afterAnAsynchronousFailoverAStoppedMemberNeedsAnOperator() throws Exception {
    store.recordLocation();
    follow(primary, store.howToTrust());
    store.close();
    failOver();
    String refusal = refusal(source, OF_SESSION, "A");
    assertThat(refusal).contains("A failover may have lost confirmed commits");
    assertThat(refusal(source, OF_SESSION, "A")).isEqualTo(refusal);

    follow(replica, refusal);
    assertThat(isAtRecordedLocationAfterRestart()).isFalse();
    assertThat(isAtRecordedLocationAfterRestart()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleMemberThatLostNothingCanRestart(boolean wasVerified) throws Exception {
    if (wasVerified) {
      store.recordLocation();
    }
    failOver();
    store.checkOwner();
    assertThat(isAtRecordedLocationAfterRestart()).isEqualTo(wasVerified);
  }

  /** The setting changes while the session lasts, as it does under Patroni. */
  private void reloadSynchronousReplicas(String names) throws Exception {
    sql(primary, "ALTER SYSTEM SET synchronous_standby_names = '%s'".formatted(names));
    sql(primary, "SELECT pg_reload_conf()");
    await()
        .atMost(TIMEOUT)
        .until(() -> sql(primary, "SHOW synchronous_standby_names"), names::equals);
  }

  @Test
  void afterASynchronousFailoverAStoppedMemberNeedsOnlyItsPeers() throws Exception {
    store.recordLocation();
    reloadSynchronousReplicas("*");
    store.commit(put("a"));
    store.close();
    failOver();
    assertThat(isAtRecordedLocationAfterRestart()).isFalse();
    assertThat(Contents.of(store, "")).containsOnlyKeys("a");
  }

  @Test
  void aReplicaThatIsNoLongerSynchronousIsNotBelieved() throws Exception {
    makeSynchronous();
    reloadSynchronousReplicas("");
    store.checkOwner();
    store.close();
    failOver();
    assertThat(refusal(source, OF_SESSION, "A")).contains("may have lost confirmed commits");
  }

  /**
   * The guide warns of this: the record that the replica is no longer synchronous never reaches it.
   */
  @Test
  void aReplicaThatWasDownWhenItBecameAsynchronousOnlyMovesTheStore() throws Exception {
    makeSynchronous();
    store.recordLocation();
    replica.kill();
    reloadSynchronousReplicas("");
    store.commit(put("lost"));
    store.close();
    primary.kill();
    replica.start();
    sql(replica, "SELECT pg_promote()");
    assertThat(isAtRecordedLocationAfterRestart()).isFalse();
    assertThat(Contents.of(store, "")).containsOnlyKeys("before");
  }

  /** Patroni starts a primary as a replica, and then promotes it. */
  @Test
  void aRestartOnANewTimelineNeedsAnOperatorButLosesNothing() throws Exception {
    store.commit(put("a"));
    store.close();
    primary.kill();
    primary.shell("touch data/standby.signal");
    primary.start();
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> sql(primary, "SELECT pg_is_in_recovery()"), "t"::equals);
    assertThat(refusal(source, OF_SESSION, "A")).startsWith("the server is read-only");
    sql(primary, "SELECT pg_promote()");
    String refusal = refusal(source, OF_SESSION, "A");
    assertThat(refusal).contains("a restart of the same server, as under Patroni, has lost none");
    follow(primary, refusal);
    assertThat(isAtRecordedLocationAfterRestart()).isFalse();
    assertThat(Contents.of(store, "")).containsOnlyKeys("a");
  }
}
