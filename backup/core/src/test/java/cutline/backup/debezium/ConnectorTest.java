package cutline.backup.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.ConnectOptions;
import cutline.backup.model.Database;
import cutline.backup.model.SavedConnector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a connector's settings are read, and which of them are secrets. */
class ConnectorTest {

  private static final SavedConnector.Table OUTBOX = new SavedConnector.Table("public", "outbox");

  private static Connector connector(String more) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "topic.prefix", "shop", "transforms", "r", "transforms.r.type", Connector.ROUTER));
    settings.put(
        "predicates.p.type", "org.apache.kafka.connect.transforms.predicates.TopicNameMatches");
    for (String setting : more.split(" ", -1)) {
      String[] pair = setting.split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    return new Connector("shop", settings);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          table.include.list=a.b,PUBLIC.Outbox | true
          table.include.list=public.\\w{1,9}   | true
          table.include.list=outbox            | false
          table.exclude.list=.*box             | false
          schema.include.list=sales            | false
          table.whitelist=ignored.since.2      | true
          """)
  void filtersTablesAsDebeziumDoes(String settings, boolean isCaptured) {
    assertThat(connector(settings).captures(OUTBOX)).isEqualTo(isCaptured);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          predicates.p.pattern=shop.public.outbox          | true
          predicates.p.pattern=shop.public.other           | false
          predicates.p.pattern=.* transforms.r.negate=true | false
          predicates.p.type=com.example.Unknown            | false
          """)
  void aPredicateDecidesWhetherATableIsRouted(String settings, boolean isRouted) {
    assertThat(connector("transforms.r.predicate=p " + settings).router(OUTBOX).isPresent())
        .isEqualTo(isRouted);
  }

  @Test
  void recognizesExactlyOnceDelivery() {
    assertThat(connector("exactly.once.support=required").isExactlyOnce()).isTrue();
    assertThat(connector("exactly.once.support=requested").isExactlyOnce()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"2.5.4.Final, never", "2.6.0.Final, no_data", "3.7.1.Final, no_data"})
  void aRestoredConnectorGetsASnapshotModeThatItsVersionKnows(String version, String mode)
      throws Exception {
    var saved =
        new SavedConnector(
            "shop",
            "shop",
            version,
            "debezium",
            "pgoutput",
            List.of(OUTBOX),
            List.of(),
            Map.of(),
            List.of(),
            0);
    var database = Database.parse("shop", "postgresql://app@localhost:5432/shop");
    var options = new ConnectOptions("http://localhost:8083", false, Map.of(), Map.of(), Map.of());
    assertThat(ConnectorPlan.of(saved, database, options, version).connector().snapshotMode())
        .isEqualTo(mode);
  }

  @Test
  void aNameDoesNotGrowWithEachRestore() {
    String first = new Connector("shop", Map.of()).unusedName();
    assertThat(new Connector(first, Map.of()).unusedName())
        .hasSameSizeAs(first)
        .isNotEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          database.password                             | x                  | true
          database.sslpassword                          | x                  | true
          producer.override.sasl.jaas.config            | x                  | true
          producer.override.ssl.keystore.key            | x                  | true
          value.converter.basic.auth.user.info          | a:x                | true
          value.converter.bearer.auth.token             | x                  | true
          value.converter.schema.registry.url           | https://a:x@host   | true
          transforms.cipher.kms_config                  | {"clientSecret":1} | true
          database.url                                  | jdbc:a?password=x  | true
          database.password                             | ${file:/db:secret} | false
          sasl.jaas.config       | M required username=a password="${a:b}"; | false
          sasl.jaas.config       | M required password="${a:b}" apiKey="x"; | true
          value.converter.schema.registry.url           | https://host:8081  | false
          value.converter.basic.auth.credentials.source | USER_INFO          | false
          transforms.outbox.table.field.event.key       | id                 | false
          transforms.passwordResets.type                | a.Router           | false
          transforms.crypto.table.field.event.key       | id                 | false
          """)
  void hidesSecretsAndNothingElse(String key, String value, boolean isSecret) {
    assertThat(Secrets.redact(value, Map.of(key, value))).isEqualTo(isSecret ? "[hidden]" : value);
  }
}
