package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup doesn't succeed without the data in an extension's tables. */
@Tag("long")
class ExtensionsIT {

  /** Like pgmq 1.5, in a migration that does everything in one transaction. */
  private static final String QUEUE =
      """
      CREATE EXTENSION hstore; CREATE TABLE sale (); CREATE TABLE archive ();
      CREATE TABLE queue (id integer GENERATED ALWAYS AS IDENTITY); INSERT INTO queue DEFAULT VALUES;
      ALTER EXTENSION hstore ADD TABLE queue; ALTER EXTENSION hstore ADD SEQUENCE queue_id_seq;
      ALTER EXTENSION hstore ADD TABLE archive
      """;

  @AutoClose private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    servers = new TwoServers();
  }

  private List<BackupException> check() throws Exception {
    String json = servers.json(servers.source.url("shop", BACKUP));
    return Check.of(Configuration.parse(json), BackupMethod.DUMP).failures();
  }

  @Test
  void namesTheTablesThatWereAddedAndHowToSaveThem() throws Exception {
    servers.inSource(SUPERUSER, QUEUE);
    String reason = TwoServers.reasons(servers::take).getFirst();
    assertThat(reason)
        .containsSubsequence(
            "table public.archive, table public.queue, sequence public.queue_id_seq",
            "ALTER EXTENSION",
            "exclude");
    assertThat(check()).extracting(Throwable::getMessage).containsExactly(reason);

    Backup rest = Backup.list(servers.directory).getFirst();
    assertThat(rest.manifest().excluded()).contains("the data of table public.queue in shop");
    assertThat(servers.restore(rest, SUPERUSER))
        .containsExactly("database shop lacks table public.archive, table public.queue");

    servers.inSource(SUPERUSER, reason.replaceFirst(".* run: (.*;).*", "$1"));
    servers.createTarget("");
    assertThat(servers.restore(servers.take(), SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  @Test
  void theirDataCanBeLeftOutOnPurpose() throws Exception {
    servers.inSource(SUPERUSER, QUEUE);
    servers.follow(TwoServers.reasons(servers::take).getFirst());
    assertThat(check()).isEmpty();
    Backup backup = servers.take();
    assertThat(backup.manifest().excluded()).contains("table public.queue in shop");
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
  }

  private void requirePostgis() throws Exception {
    Prerequisite.require(
        servers.inSource(OWNER, "SELECT name FROM pg_available_extensions").contains("postgis"),
        "postgresql-postgis");
  }

  @Test
  void postgisNeedsNothingUntilATableHasOtherRows() throws Exception {
    requirePostgis();
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION postgis_tiger_geocoder CASCADE; CREATE EXTENSION postgis_topology;
        CREATE EXTENSION postgis_raster; CREATE EXTENSION address_standardizer_data_us
        """);
    assertThat(check()).isEmpty();

    servers.inSource(
        SUPERUSER,
        """
        BEGIN; DROP EXTENSION postgis_tiger_geocoder; CREATE EXTENSION postgis_tiger_geocoder;
        INSERT INTO tiger.zip_lookup_base (zip) VALUES ('02134'); COMMIT
        """);
    assertThat(check()).singleElement().asString().contains(": table tiger.zip_lookup_base. ");
  }

  @Test
  void rowsFromTheTransactionThatCreatedTheExtensionCanBeSaved() throws Exception {
    requirePostgis();
    servers.inSource(
        SUPERUSER,
        """
        BEGIN; CREATE EXTENSION postgis_tiger_geocoder CASCADE;
        INSERT INTO tiger.loader_platform (os) VALUES ('mine'); COMMIT
        """);
    assertThat(TwoServers.reasons(servers::take))
        .singleElement()
        .asString()
        .contains("postgis_tiger_geocoder: table tiger.loader_platform. ")
        .doesNotContain("ALTER EXTENSION");

    String page = Files.readString(Path.of("../../docs/backup/databases.md"));
    String recipe = page.substring(page.indexOf("### Tables of ext")).split("```(sql)?", -1)[1];
    servers.inSource(
        SUPERUSER,
        recipe
            .replace("pgmq.meta", "tiger.loader_platform")
            .replace("pgmq", "postgis_tiger_geocoder")
            .replace("''", "$$WHERE os = 'mine'$$"));
    assertThat(servers.restore(servers.take(), SUPERUSER))
        .anyMatch(note -> note.matches(".*weren't compared.*: table tiger.loader_platform"));
    assertThat(servers.inTarget(SUPERUSER, "SELECT os FROM tiger.loader_platform"))
        .contains("mine");
  }
}
