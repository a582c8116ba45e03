package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.cli.testing.CommandResult;
import cutline.postgres.Schema;
import cutline.runtime.store.OtherProcessException;
import cutline.runtime.store.Store;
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
    "postgres://b%40nk:p%2F%40:+&=%20@db:5/shop?sslmode=require, b@nk, 'p/@:+&= '",
    "postgresql://bank@db:5/shop, bank, from the environment",
    "postgresql://db:5/shop?user=bank&password=own, bank, own"
  })
  void aProvidersUrlIsUnderstood(String text, String user, String password) throws Exception {
    PostgresUrl url = PostgresUrl.parse(text, "from the environment");
    assertThat(url.address()).isEqualTo("postgresql://db:5/shop");
    assertThat(url.source()).extracting("user", "password").containsExactly(user, password);
  }

  @Test
  void theSchemaIsNoParameterOfTheLoginBecausePgBouncerWouldRefuseIt() throws Exception {
    PostgresUrl url = PostgresUrl.parse("postgres://bank@db/bank?currentSchema=live", null);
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
    assertThatThrownBy(() -> PostgresUrl.parse("postgres://bank@db/bank?" + parameter, null))
        .hasMessageContaining(advice);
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
