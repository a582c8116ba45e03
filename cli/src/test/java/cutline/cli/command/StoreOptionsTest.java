package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.cli.testing.CommandResult;
import cutline.postgres.Schema;
import cutline.runtime.store.OtherProcessException;
import cutline.runtime.store.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreOptionsTest {

  @TempDir private Path home;

  private DataSource source(String url, String variable) throws Exception {
    Map<String, String> environment = new HashMap<>(Map.of("HOME", home.toString()));
    String[] parts = variable.replace("~", home.toString()).split("=", 2);
    environment.put(parts[0], parts[1]);
    String text = "postgres://bank@" + url.replace("~", home.toString());
    return PostgresUrl.parse(text, environment).source();
  }

  private void write(String file, String text) throws Exception {
    Files.createDirectories(home.resolve(".postgresql"));
    Files.writeString(home.resolve(file), text);
  }

  @Test
  void suggestsStartingOverAfterNewSettingsButNotAfterDamage() {
    StoreOptions options = new StoreOptions();
    assertThat(options.unusable(new OtherProcessException("other")).hint())
        .contains("rm -r cutline-data");
    assertThat(options.unusable(new Store.StoreException("damaged")).hint())
        .doesNotContain("rm -r");
  }

  @ParameterizedTest
  @CsvSource({
    "postgres://b%40&+nk@db:5/shop?sslmode=require, b@&+nk",
    "postgresql://bank:@db:5/shop, bank",
    "postgresql://db:5/shop?user=bank, bank"
  })
  void aProvidersUrlIsUnderstood(String text, String user) throws Exception {
    PostgresUrl url = PostgresUrl.parse(text, Map.of("PGPASSWORD", "secret"));
    assertThat(url.address()).isEqualTo("postgresql://db:5/shop");
    assertThat(url.source()).extracting("user", "password").containsExactly(user, "secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          db/bank                         | PGSSLMODE=               | require     | require
          localhost,db/bank               | PGSSLMODE=               | require     | require
          localhost/bank?PGHOST=db        | PGSSLMODE=               | require     | require
          localhost,[::1],127.0.0.2/bank  | PGSSLMODE=               |             | prefer
          db/bank                         | PGSSLMODE=verify-full    | verify-full | prefer
          db/bank?sslmode=disable         | PGSSLMODE=verify-full    | disable     | prefer
          db/bank?ssl=true                | PGSSLMODE=disable        | verify-full | prefer
          db/bank?channel_binding=disable | PGSSLMODE=               | require     | disable
          db/bank?ssl=false               | PGSSLMODE=               | require     | require
          db/bank?channelBinding=prefer   | PGCHANNELBINDING=require | require     | prefer
          db/bank                         | PGCHANNELBINDING=disable | require     | disable
          """)
  void anotherMachineNeedsChannelBindingUnlessTheUserChooses(
      String url, String variable, @Nullable String mode, String binding) throws Exception {
    assertThat(source(url, variable))
        .extracting("sslMode", "channelBinding")
        .containsExactly(mode, binding);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ca                   | sslmode=require&sslrootcert=~/ca     | A=                   | verify-ca
          ca                   | sslmode=require                      | PGSSLROOTCERT=~/ca   | verify-ca
          c+a                  | sslrootcert=~/c+a                    | A=                   | verify-ca
          ca                   | sslrootcert=~/ca                     | A=                   | verify-ca
          ca                   | sslmode=verify-full&sslrootcert=~/ca | A=                   | verify-full
          ca                   | sslmode=disable&sslrootcert=~/ca     | A=                   | disable
          .postgresql/root.crt | sslmode=require                      | A=                   | verify-ca
          .postgresql/root.crt | sslmode=require&sslrootcert=~/none   | A=                   | require
          ca                   | user=bank                            | PGSSLROOTCERT=system | verify-full
          """)
  void aRootCertificateIsUsedAsInLibpq(String file, String query, String variable, String mode)
      throws Exception {
    write(file, "");
    assertThat(source("db/bank?" + query, variable)).extracting("sslMode").isEqualTo(mode);
  }

  @Test
  void theSystemsAuthoritiesAreJavas() throws Exception {
    assertThat(source("db/bank?sslrootcert=system", "A="))
        .extracting("sslfactory", "sslRootCert")
        .containsExactly("org.postgresql.ssl.DefaultJavaSSLFactory", null);
  }

  @Test
  void aServiceOverridesTheEnvironmentButNotTheUrl() throws Exception {
    write(
        ".pg_service.conf",
        """
        [other]
        keepalives=1
        [bank]
        # As for psql.
        host=elsewhere
        user=other
        password=a&b%
        connect_timeout=7
        channel_binding=disable
        [last]
        sslmode=disable
        """);
    assertThat(source("db/bank?service=bank", "PGPASSWORD=other"))
        .extracting("serverName", "user", "password", "connectTimeout", "channelBinding", "sslMode")
        .containsExactly("db", "bank", "a&b%", 7, "disable", "require");
  }

  @Test
  void theSchemaIsNoParameterOfTheLoginBecausePgBouncerWouldRefuseIt() throws Exception {
    PostgresUrl url = PostgresUrl.parse("postgres://bank@db/bank?currentSchema=live", Map.of());
    assertThat(url.source()).extracting("currentSchema").isNull();
    assertThat(url.schema()).usingRecursiveComparison().isEqualTo(Schema.firstOf("live"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          target_session_attrs=any | A=                              | leave it out
          sslcrl=a                 | A=                              | no parameter 'sslcrl'
          service=crl              | A=                              | .pg_service.conf:2: PostgreSQL's JDBC driver has no parameter 'sslcrl'
          service=blank            | A=                              | .pg_service.conf:4: write NAME=VALUE
          service=none             | A=                              | .pg_service.conf has no section
          user=bank                | PGSSLCRL=a                      | can't obey PGSSLCRL
          user=bank                | PGSSLMINPROTOCOLVERSION=TLSv1.3 | can't obey PGSSLMINPROTOCOLVERSION
          user=bank                | PGSSLMINPROTOCOLVERSION=tlsv1.3 | can't obey PGSSLMINPROTOCOLVERSION
          user=bank                | PGREQUIRESSL=1                  | can't obey PGREQUIRESSL
          user=bank                | PGSERVICE=crl                   | can't obey PGSERVICE
          sslmode=verify-full      | A=                              | root.crl
          sslmode=require          | PGSSLROOTCERT=system            | needs sslmode=verify-full
          """)
  void whatTheDriverWouldIgnoreIsRefusedByName(String query, String variable, String advice)
      throws Exception {
    write(".pg_service.conf", "[crl]\nsslcrl=secret\n[blank]\npassword = secret");
    write(".postgresql/root.crl", "");
    assertThatThrownBy(() -> source("db/bank?" + query, variable))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "postgresql://bank:secret@localhost:1/bank, ~/.pgpass or PGPASSWORD",
    "postgresql://localhost:1/bank?user=bank&password=secret, ~/.pgpass or PGPASSWORD",
    "postgresql://localhost:1/bank?sslpassword=secret, ~/.pg_service.conf"
  })
  void aPasswordIsRefusedBecauseOtherUsersCanReadIt(String url, String advice) {
    CommandResult branch = CommandResult.run("branch", "A", "0", "--store", url);
    assertThat(branch.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(branch.err()).contains(advice).doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--store=postgres://bank:secret@secret@localhost/bank",
        "--store=postgres://bank:secret/secret@localhost/bank",
        "--store=postgres://bank:pa/ss?secret=@localhost/bank",
        "--store=postgres://bank:secret%@localhost/bank",
        "--store=postgres://bank:secret@localhost",
        "--store=jdbc:postgresql://localhost/bank?password=secret",
        "--store=postgresql://localhost:99999/bank?password=secret",
        "--store=postgresql://localhost/bank&password=secret",
        "--store=postgresql://localhost/bank?user=bank?password=secret",
        "--store=postgresql://localhost/bank?password=secret%",
        "--store=postgresql://localhost/bank?pasword=secret",
        "--stor=postgresql://localhost/bank?password=secret"
      })
  void aWrongUrlIsRefusedWithoutItsPassword(String option) {
    CommandResult branch = CommandResult.run("branch", "A", "0", option);
    assertThat(branch.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(branch.err()).startsWith("cutline branch: ").doesNotContain("secret");
  }
}
