package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test follows the advice of a failed backup, and ends in an exact restore. */
@Tag("long")
class DifficultSourceIT {

  @AutoClose private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    servers = new TwoServers();
    servers.inSource(OWNER, "CREATE TABLE sale AS SELECT 1 AS id");
  }

  @Test
  void readsManyLargeObjectsWithoutThePrivilegeToChangeThem() throws Exception {
    String thousand = "SELECT count(lo_from_bytea(0, 'x')) FROM generate_series(1, 1000)";
    for (int i = 0; i < Integer.getInteger("cutline.thousands", 4); i++) {
      servers.inSource(OWNER, thousand);
    }
    String advice = TwoServers.reasons(servers::take).getFirst().replaceFirst(".* in psql: ", "");
    Path script = Files.writeString(servers.directory.resolve(".advice"), advice);
    TwoServers.tool(servers.source, "shop", OWNER).run("psql", "--file=" + script);
    assertThatThrownBy(() ->
            servers.inSource(
                BACKUP, "SELECT lo_put(min(oid), 0, 'y') FROM pg_largeobject_metadata"))
        .hasMessageContaining("permission denied");
    Backup backup = servers.take();

    // Too few locks for one transaction.
    servers.target.shell(
        "printf 'max_locks_per_transaction = 10\\nmax_connections = 10\\n' >>data/postgresql.conf");
    servers.target.kill();
    servers.target.start();
    servers.restore(backup, SUPERUSER);
    servers.assertSame();
  }

  @Test
  void aJobMayTruncateAnExcludedTableDuringTheBackup() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE TABLE scratch (id serial PRIMARY KEY) PARTITION BY RANGE (id);
        CREATE TABLE part PARTITION OF scratch DEFAULT; CREATE VIEW report AS TABLE scratch
        """);
    servers.set("\"exclude\": {\"tables\": [\"public.scratch\"]}");
    assertThat(TwoServers.reasons(servers::take).getFirst())
        .contains("needs table public.scratch to restore view public.report");

    servers.set("\"exclude\": {\"tables\": [\"public.scratch\", \"public.report\"]}");
    FutureTask<?> job =
        new FutureTask<>(() ->
            servers.inSource(
                OWNER, "BEGIN; LOCK scratch NOWAIT; TRUNCATE scratch RESTART IDENTITY; COMMIT"));
    Backup backup =
        Backup.take(
            Configuration.parse(servers.json(servers.source.url("shop", BACKUP))),
            servers.directory,
            BackupMethod.DUMP,
            sentence -> {
              assertThat(sentence).doesNotStartWith("Starting over");
              if (sentence.startsWith("Found a cut")) {
                job.run();
              }
            });
    job.get(0, TimeUnit.SECONDS);
    assertThat(backup.manifest().excluded())
        .containsExactly(
            "table public.part in shop",
            "table public.scratch in shop",
            "view public.report in shop");

    servers.createTarget("OWNER app");
    String advice = servers.restore(backup, OWNER).getFirst().replaceFirst(".* run psql ", "");
    TwoServers.tool(servers.source, "postgres", BACKUP)
        .run("psql", advice.replace("'", "").split(" ", -1));
    servers.assertSame();

    try (Session longJob = Fixture.session(servers.source.url("shop", OWNER))) {
      longJob.execute("BEGIN; TRUNCATE scratch");
      assertThat(servers.take().manifest().excluded())
          .anyMatch(name -> name.contains("definitions"));
    }
  }

  @Test
  void namesTheCredentialsThatItsRoleCannotRead() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION postgres_fdw; CREATE SERVER remote FOREIGN DATA WRAPPER postgres_fdw;
        CREATE USER MAPPING FOR app SERVER remote OPTIONS (password 'secret')
        """);

    Backup backup = servers.take();
    assertThat(backup.manifest().excluded())
        .singleElement()
        .asString()
        .contains("user mapping for app on remote");
    servers.restore(backup, SUPERUSER);
    servers.inTarget(
        SUPERUSER, "ALTER USER MAPPING FOR app SERVER remote OPTIONS (password 'secret')");
    servers.assertSame();
  }

  @Test
  void savesTransactionIdsIfAskedTo() throws Exception {
    servers.inSource(OWNER, "ALTER TABLE sale ADD tx bigint DEFAULT txid_current()");
    servers.follow(TwoServers.reasons(servers::take).getFirst());
    servers.restore(servers.take(), SUPERUSER);
    servers.assertSame();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"REFRESH MATERIALIZED VIEW report", "TRUNCATE sale; INSERT INTO sale VALUES (2)"})
  void waitsForALockedTableAndNamesItsHolder(String sql) throws Exception {
    servers.inSource(OWNER, "CREATE MATERIALIZED VIEW report AS TABLE sale");
    try (Session job = Fixture.session(servers.source.url("shop", OWNER))) {
      String holder = "process %s (role app".formatted(job.text("SELECT pg_backend_pid()"));
      job.execute("BEGIN; " + sql);
      String url = servers.source.url("shop", BACKUP);
      Configuration hasty =
          Configuration.parse(Fixture.json(Map.of("shop", url), ", 'timeoutSeconds': 1"));
      assertThatThrownBy(() -> Backup.take(hasty, servers.directory, BackupMethod.DUMP, _ -> {}))
          .hasMessageContainingAll(holder, "timeoutSeconds");

      FutureTask<?> commit = new FutureTask<>(() -> job.rows("COMMIT"));
      Backup backup =
          Backup.take(
              Fixture.configuration(url),
              servers.directory,
              BackupMethod.DUMP,
              sentence -> {
                assertThat(sentence).doesNotStartWith("Starting over");
                if (sentence.contains(holder)) {
                  commit.run();
                }
              });
      servers.restore(backup, SUPERUSER);
      servers.assertSame();
    }
  }

  @Test
  void clientKeysWorkAtLeastAfterTheSuggestedConversion(@TempDir Path keys) throws Exception {
    Prerequisite.program("openssl", "openssl");
    shell(
        keys,
        """
        openssl genrsa -traditional -out rsa1.key; openssl genrsa -out rsa8.key
        openssl ecparam -genkey -noout -name prime256v1 -out ec1.key
        openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:prime256v1 -out ec8.key
        for key in *.key; do openssl req -x509 -key $key -subj /O=$key/CN=backup -out $key.crt; done
        cat *.crt >trusted; chmod 644 trusted; chmod 755 .
        """);
    servers.source.shell(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout data/server.key -out data/server.crt");
    servers.source.execute("ALTER SYSTEM SET ssl = on");
    servers.source.execute("ALTER SYSTEM SET ssl_ca_file = '%s/trusted'".formatted(keys));
    servers.source.shell(
        "sed -i '1i hostssl all backup all scram-sha-256 clientcert=verify-full' data/pg_hba.conf");
    servers.source.kill();
    servers.source.start();
    String wrongAuthority =
        servers.source.url("shop", BACKUP) + "?sslmode=require&sslrootcert=" + keys + "/trusted";
    assertThat(Check.of(Fixture.configuration(wrongAuthority), BackupMethod.DUMP).failures())
        .asString()
        .contains("set sslrootcert");
    for (String key : List.of("rsa1", "rsa8", "ec1", "ec8")) {
      String url =
          servers.source.url("shop", BACKUP)
              + "?sslmode=require&channel_binding=require&sslcert=%1$s.key.crt&sslkey=%1$s.key"
                  .formatted(keys.resolve(key));
      for (BackupException failure :
          Check.of(Fixture.configuration(url), BackupMethod.DUMP).failures()) {
        assertThat(failure).hasMessageContaining("sslkey: openssl");
        shell(keys, failure.reasons().getFirst().replaceFirst(".*sslkey: ", ""));
        url += ".der";
      }
      servers.createTarget("OWNER app");
      servers.restore(
          Backup.take(Fixture.configuration(url), servers.directory, BackupMethod.DUMP, _ -> {}),
          OWNER);
      servers.assertSame();
    }
  }

  @Test
  void findsTransactionIdsInOtherTypes() throws Exception {
    servers.inSource(OWNER, "CREATE DOMAIN commit_id AS xid8; CREATE TABLE outbox (at commit_id)");
    assertThat(TwoServers.reasons(servers::take).getFirst())
        .contains("stores transaction ids in public.outbox.at");
  }

  @Test
  void aRemoteServerMustProveThatItKnowsThePassword() throws Exception {
    Prerequisite.program("openssl", "openssl");
    // This is short for 127.0.0.1, but Cutline takes it for the name of another machine.
    String url = servers.source.url("shop", BACKUP).replace("127.0.0.1", "127.1");
    assertRefusedAsInsecure(url);
    assertThat(
            Check.of(Fixture.configuration(url + "?sslmode=disable"), BackupMethod.DUMP).failures())
        .isEmpty();

    for (PostgresCluster server : List.of(servers.source, servers.target)) {
      server.shell(
          "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout data/server.key -out data/server.crt"
              + " && echo 'ssl = on' >>data/postgresql.conf"
              + " && printf 'hostssl all app all password\\nhostssl all master all trust\\nhostssl all all all scram-sha-256\\n' >data/pg_hba.conf");
      server.kill();
      server.start();
    }
    assertRefusedAsInsecure(url.replace(BACKUP, OWNER));
    assertRefusedAsInsecure(url.replace(BACKUP, TwoServers.MASTER));

    servers.inSource(OWNER, "CREATE TABLE scratch ()");
    servers.set("\"exclude\": {\"tables\": [\"public.scratch\"]}");
    Backup backup =
        Backup.take(
            Configuration.parse(servers.json(url)), servers.directory, BackupMethod.DUMP, _ -> {});
    String target = servers.target.url("shop", SUPERUSER).replace("127.0.0.1", "127.1");
    assertThat(backup.restore(Configuration.parse(servers.json(target)), Trust.SIGNED, _ -> {}))
        .anyMatch(note -> note.contains(target + "?sslmode=require&channel_binding=require&"));
  }

  private static void assertRefusedAsInsecure(String url) throws Exception {
    assertThat(Check.of(Fixture.configuration(url), BackupMethod.DUMP).failures())
        .singleElement()
        .asString()
        .containsSubsequence("sslmode=verify-full", "private network", "sslmode=disable")
        .doesNotContain("PGPASSWORD");
  }

  private static void shell(Path directory, String script) throws Exception {
    new Child(
            PostgresCluster.program(List.of("sh", "-ec", script))
                .directory(directory.toFile())
                .start())
        .assertSucceeds();
  }
}
