package cutline.backup;

import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.Configuration;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Amounts of the type {@code money} are restored unchanged in any locale, or are refused. */
@Tag("long")
class MoneyIT {

  /** The release 133a6700 took this from a server with fr_CA. Its only invoice is 12,50 $. */
  private static final Backup OLD = new Backup(Path.of("src/test/frozen-data/133a6700-money"));

  private static final String AMOUNT = "SELECT amount::numeric FROM invoice";

  private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    Prerequisite.require(Files.exists(Path.of("/usr/share/i18n/locales/fr_CA")), "locales");
    servers = new TwoServers();
  }

  @AfterEach
  void stop() throws Exception {
    if (servers != null) {
      servers.source.shell("unset LOCPATH");
      servers.target.shell("unset LOCPATH");
      servers.close();
    }
  }

  /** Installs a locale for one server, which has to start again to see it. */
  static void install(PostgresCluster server, String locale) throws Exception {
    server.shell(
        "export LOCPATH=$PWD/locales && mkdir -p locales && localedef -i %1$s -f ISO-8859-1 locales/%1$s"
            .formatted(locale));
    server.kill();
    server.start();
  }

  private static void use(PostgresCluster server, String locale) throws Exception {
    server.shell("echo 'lc_monetary = %s' >>data/postgresql.conf".formatted(locale));
    install(server, locale);
  }

  private List<String> restoreOld() throws Exception {
    String url = servers.target.url("shop", SUPERUSER);
    return OLD.restore(Configuration.parse(servers.json(url)), Trust.UNSIGNED, _ -> {});
  }

  @Test
  void anAmountComesBackInAnotherLocaleAlsoByHand() throws Exception {
    use(servers.source, "fr_CA");
    use(servers.target, "en_GB");
    servers.inSource(OWNER, "CREATE TABLE invoice AS SELECT 12.50::money AS amount");
    Backup backup = servers.take();
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    assertThat(servers.inTarget(OWNER, AMOUNT)).containsExactly("12.50");

    servers.createTarget("");
    servers.loadByHand(backup, SUPERUSER, "With a single login");
    assertThat(servers.inTarget(SUPERUSER, AMOUNT)).containsExactly("12.50");
  }

  @Test
  void anotherNumberOfDecimalsIsRefusedOnlyIfMoneyIsStored() throws Exception {
    use(servers.source, "is_IS");
    assertThat(servers.restore(servers.take(), SUPERUSER)).isEmpty();
    servers.target.execute("DROP DATABASE shop");

    servers.inSource(
        OWNER,
        "CREATE DOMAIN price AS money; CREATE TYPE item AS (prices price[]); CREATE TABLE invoice (item item)");
    assertThat(servers.refusals(servers.take(), SUPERUSER))
        .singleElement()
        .asString()
        .contains("money with 0 decimals", "has 2", "set lc_monetary");
  }

  @Test
  void aDatabaseKeepsItsOwnCurrencyInAllThatALoadComputes() throws Exception {
    install(servers.source, "is_IS");
    servers.source.execute("ALTER DATABASE shop SET lc_monetary = 'is_IS'");
    servers.inSource(
        OWNER,
        """
        CREATE FUNCTION number(money) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT $1::numeric';
        CREATE TABLE invoice (amount money CHECK (amount > 100::money),
          number numeric GENERATED ALWAYS AS (number(amount)) STORED);
        INSERT INTO invoice VALUES (990::money);
        CREATE MATERIALIZED VIEW total AS SELECT sum(amount::numeric) FROM invoice
        """);
    Backup backup = servers.take();
    assertThat(servers.refusals(backup, SUPERUSER).getFirst()).contains("set lc_monetary");

    install(servers.target, "is_IS");
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    assertThat(servers.inTarget(OWNER, AMOUNT + "; TABLE total; SELECT number FROM invoice"))
        .containsExactly("990", "990", "990");
  }

  @Test
  void thePreviousFormatNeedsItsOldServersLocale() throws Exception {
    assertThat(TwoServers.reasons(this::restoreOld).getLast())
        .contains("differs from the backup in table public.invoice", "set lc_monetary")
        .doesNotContain("unchecked");

    servers.target.execute("DROP DATABASE shop");
    use(servers.target, "en_GB");
    assertThat(TwoServers.reasons(this::restoreOld).getLast())
        .contains("only partly loaded", "set lc_monetary")
        .doesNotContain("unchecked");

    servers.target.execute("DROP DATABASE shop");
    use(servers.target, "fr_CA");
    assertThat(restoreOld()).isEmpty();
    assertThat(servers.inTarget(OWNER, AMOUNT)).containsExactly("12.50");
  }

  @Test
  void anIndexOnMoneyDoesNotMakeOtherTablesSuspect() throws Exception {
    use(servers.source, "is_IS");
    use(servers.target, "is_IS");
    servers.inSource(
        OWNER, "CREATE TABLE invoice (amount money PRIMARY KEY); CREATE TABLE letter (body text)");
    Backup backup = servers.take();
    servers.restoreAlmost(backup);
    servers.inTarget(OWNER, "INSERT INTO letter VALUES ('late')");
    assertThat(servers.refusals(backup, SUPERUSER).getFirst())
        .contains("table public.letter, so a service")
        .doesNotContain("lc_monetary");
  }
}
