package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.cli.testing.CommandResult;
import cutline.postgres.Schema;
import cutline.runtime.store.OtherProcessException;
import cutline.runtime.store.Store;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreOptionsTest {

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
          db/bank?ssl=true                | PGSSLMODE=disable        |             | prefer
          db/bank?ssl=false               | PGSSLMODE=               | require     | require
          db/bank?channelBinding=prefer   | PGCHANNELBINDING=require | require     | prefer
          db/bank                         | PGCHANNELBINDING=disable | require     | disable
          """)
  void anotherMachineNeedsChannelBindingUnlessTheUserChooses(
      String url, String variable, @Nullable String mode, String binding) throws Exception {
    String[] parts = variable.split("=", 2);
    assertThat(PostgresUrl.parse("postgres://bank@" + url, Map.of(parts[0], parts[1])).source())
        .extracting("sslMode", "channelBinding")
        .containsExactly(mode, binding);
  }

  @Test
  void theSystemsAuthoritiesAreJavas() throws Exception {
    assertThat(
            PostgresUrl.parse("postgres://bank@db/bank", Map.of("PGSSLROOTCERT", "system"))
                .source())
        .extracting("sslfactory", "sslRootCert")
        .containsExactly("org.postgresql.ssl.DefaultJavaSSLFactory", null);
  }

  @Test
  void theSchemaIsNoParameterOfTheLoginBecausePgBouncerWouldRefuseIt() throws Exception {
    PostgresUrl url = PostgresUrl.parse("postgres://bank@db/bank?currentSchema=live", Map.of());
    assertThat(url.source()).extracting("currentSchema").isNull();
    assertThat(url.schema()).usingRecursiveComparison().isEqualTo(Schema.firstOf("live"));
  }

  @ParameterizedTest
  @CsvSource({
    "channel_binding=require, write channelBinding instead",
    "connect_timeout=10, write connectTimeout instead",
    "target_session_attrs=read-write, leave it out",
    "sslrootcert=system, sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory instead"
  })
  void aParameterOfLibpqIsTranslated(String parameter, String advice) {
    assertThatThrownBy(() -> PostgresUrl.parse("postgres://bank@db/bank?" + parameter, Map.of()))
        .hasMessageContaining(advice);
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
