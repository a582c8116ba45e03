package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Others use the same servers, which have default limits, and must notice nothing. */
@Tag("long")
class NeighborsIT {

  private static final int DATABASES = 25;

  /** Three dumps, with up to seven connections each. */
  private static final int MAX_OTHER_CONNECTIONS = 21;

  @AutoClose private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    servers = new TwoServers();
    for (PostgresCluster server : List.of(servers.source, servers.target)) {
      server.create("neighbor");
      Fixture.sql(server.url("neighbor", OWNER), "CREATE TABLE visit (others bigint)");
    }
  }

  /** The nightly job sets {@code -Dcutline.tables=2000}. */
  @Test
  void manyTables() throws Exception {
    try (Session session = Fixture.session(servers.source.url("shop", OWNER))) {
      for (int i = 1; i <= Integer.getInteger("cutline.tables", 50); i++) {
        session.execute(
            """
            CREATE TABLE t%1$d (id bigserial PRIMARY KEY, name text UNIQUE, parent bigint REFERENCES t%2$d);
            CREATE INDEX ON t%1$d (parent)
            """
                .formatted(i, Math.max(1, i - 1)));
      }
    }
    besideNeighbors(() -> {
      Configuration source = Fixture.configuration(servers.source.url("shop", BACKUP));
      assertThat(Check.of(source, BackupMethod.DUMP).failures()).isEmpty();
      Backup backup = servers.take();
      servers.restore(backup, SUPERUSER);
      servers.assertSame();
      servers.createTarget("");
      return servers.restore(backup, SUPERUSER);
    });
    servers.assertSame();
  }

  @Test
  void manyDatabases() throws Exception {
    servers.inSource(OWNER, "CREATE TABLE sale AS SELECT 1 AS id");
    servers.inSource(OWNER, QuiesceScripts.install());
    for (int i = 0; i < DATABASES; i++) {
      servers.source.execute("CREATE DATABASE d%d TEMPLATE shop OWNER app".formatted(i));
    }
    Configuration source = all(servers.source, BACKUP);
    Configuration target = all(servers.target, SUPERUSER);
    Backup backup =
        besideNeighbors(() -> {
          assertThat(Check.of(source, BackupMethod.DUMP).failures()).isEmpty();
          Backup taken = Backup.take(source, servers.directory, BackupMethod.DUMP, _ -> {});
          assertThat(taken.restore(target, Trust.SIGNED, _ -> {})).isEmpty();
          return taken;
        });
    assertThat(Fixture.sql(servers.target.url("d24", OWNER), "TABLE sale")).containsExactly("1");
    for (PostgresCluster server : List.of(servers.source, servers.target)) {
      String most =
          Fixture.sql(server.url("neighbor", OWNER), "SELECT max(others) FROM visit").getFirst();
      assertThat(Integer.parseInt(most))
          .isBetween(DATABASES, 2 * DATABASES + MAX_OTHER_CONNECTIONS);
    }

    List<Session> pool = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      pool.add(Fixture.session(servers.source.url("neighbor", OWNER)));
      pool.add(Fixture.session(servers.target.url("neighbor", OWNER)));
    }
    besideNeighbors(() -> {
      assertThat(Check.of(source, BackupMethod.DUMP).failures().toString())
          .contains("more free connection");
      assertThat(TwoServers.reasons(() -> backup.restore(target, Trust.SIGNED, _ -> {})).toString())
          .contains("more free connection");
      return pool;
    });
    pool.forEach(Session::close);
  }

  @Test
  void aRefusedRestoreWaitsForNoLock() throws Exception {
    servers.inSource(
        OWNER,
        "CREATE TABLE customer (id integer PRIMARY KEY); CREATE TABLE sale (customer integer REFERENCES customer)");
    Backup backup = servers.take();
    servers.inSource(OWNER, "DROP TABLE sale");
    Configuration live = Fixture.configuration(servers.source.url("shop", SUPERUSER));
    try (Session job = Fixture.session(servers.source.url("shop", OWNER))) {
      job.execute("BEGIN; LOCK customer");
      assertThat(TwoServers.reasons(() -> backup.restore(live, Trust.SIGNED, _ -> {})))
          .singleElement()
          .asString()
          .contains("is not empty");
    }
  }

  private static Configuration all(PostgresCluster server, String role) throws Exception {
    return Configuration.parse(
        Fixture.json(
            IntStream.range(0, DATABASES)
                .mapToObj(i -> "d" + i)
                .collect(toMap(name -> name, name -> server.url(name, role))),
            ""));
  }

  /** Fails if a neighbor, which keeps logging in to both servers and writing, is ever refused. */
  private <T> T besideNeighbors(Callable<T> work) throws Exception {
    String visit =
        "INSERT INTO visit SELECT count(*) FROM pg_stat_activity WHERE application_name ^@ 'cutline '";
    AtomicBoolean isDone = new AtomicBoolean();
    FutureTask<?> neighbor =
        new FutureTask<>(() -> {
          while (!isDone.get()) {
            Fixture.sql(servers.source.url("neighbor", OWNER), visit);
            Fixture.sql(servers.target.url("neighbor", OWNER), visit);
            Thread.sleep(100); // A backup needs a moment in which nothing commits.
          }
          return true;
        });
    Thread.ofPlatform().daemon().start(neighbor);
    try {
      return work.call();
    } finally {
      isDone.set(true);
      assertThat(neighbor).succeedsWithin(Fixture.TIMEOUT);
    }
  }
}
