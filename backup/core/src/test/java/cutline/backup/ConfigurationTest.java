package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a configuration means, and how its mistakes are explained. */
class ConfigurationTest {

  private static final String GREEN =
      "{\"databases\":\r\n{\"a\": {\"url\": \"postgresql://u:grün@h/d\"}}}\r\n";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``                                                       | must be a JSON object
          null                                                     | must be a JSON object
          []                                                       | must be a JSON object
          {}                                                       | at least one database
          {'kafka': {'password': secret}}                          | invalid JSON or a repeated key at line 1
          {DB /* secret */}                                        | a comment at line 1, column 50
          {DB} // secret                                           | a comment at line 1
          {DB, # secret}                                           | a comment at line 1
          {DB, 'topics': /secret}                                  | invalid JSON
          {DB,}                                                    | a trailing comma before line 1
          {DB, 'topics': ['a', ], 'groups': secret}                | a trailing comma before line 1
          {DB, 'topics': }                                         | invalid JSON
          {DB, 'kafka': {'security.protocoll': 'secret'}}          | unknown key "security.protocoll" in "kafka"
          {DB, DB}                                                 | a repeated key
          {DB, 'topic': []}                                        | "topic" is an unknown key (known: connect, databases, exclude,
          {'databases': {'a': {URL, 'outside': {}}}}               | "databases.a.outside" is an unknown key
          {DB, 'kafka': {'password': ['secret']}}                  | "kafka.password" must be a string
          {DB, 'kafka': {'password': null}}                        | "kafka.password" must be a string
          {DB, 'topics': ['a']}                                    | bootstrap.servers
          {DB, 'wholeTopics': ['a']}                               | bootstrap.servers
          {DB, 'exclude': {'groups': ['a']}}                       | bootstrap.servers
          {DB, 'groups': {'g': {'auto.offset.reset': 'latest'}}}   | bootstrap.servers
          {DB, 'topics': 'a'}                                      | "topics" must be a list
          {DB, 'topics': ['a', '*']}                               | "topics[1]" is not a regular expression
          {DB, 'groups': {'g': {}}}                                | "groups.g" needs "auto.offset.reset"
          {DB, 'connect': {'url': 'http://u:secret@h h'}}          | like http://HOST:8083
          {DB, 'connect': {'url': 'http://u:secret@h'}}            | bootstrap.servers
          {DB, 'connect': 'http://u:secret@h'}                     | "connect" must be a JSON object
          {DB, 'connect': {'settings': {'password': 'secret'}}}    | "connect.settings.password" must be a JSON object
          {DB, 'connect': {'url': 'http://h', 'settings': {'*': {}}}} | not a regular expression
          {DB, 'connect': {'operator': 'no'}}                      | true or false
          {DB, 'timeoutSeconds': '1m'}                             | positive whole number
          {DB, 'timeoutSeconds': 0}                                | positive whole number
          {'databases': {'../a': {URL}}}                           | only letters
          {'databases': {'a': {URL}, 'A': {URL}}}                  | two databases
          {'databases': {'a': {URL, 'giveWaySeconds': 0}}}         | at least 5
          {'databases': {'a': {URL, 'unchecked': true}}}           | needs a backup's id in "unchecked"
          {'databases': {'a': {}}}                                 | needs a "url" like
          {'databases': {'a': 'postgresql://u:secret@h/d'}}        | "databases.a" must be a JSON object
          {'databases': {'a': {'url': {}}}}                        | "databases.a.url" must be a string
          {'databases': {'a': {'url': 'jdbc:x://u:secret@h/d'}}}   | "databases.a.url" must be like postgresql://
          {'databases': {'a': {'url': 'postgresql://h/d%'}}}       | must be like postgresql://
          {'databases': {'a': {'url': 'postgresql://u:secret@1@h/d'}}} | write @ as %40
          {DB, 'connect': {'url': 'http://u:secret@1@h'}}          | write @ as %40
          {'databases': {'a': {'url': 'postgresql://h/d?x=y'}}}    | may only set
          {'databases': {'a': {'url': 'postgresql://h/d?sslrootcert=system'}}} | sslmode=verify-full&sslrootcert=/
          {DB, 'exclude': {'tables': ['public.a']}}                | beside its "url"
          {'databases': {'a': {URL, 'accept': ['all']}}}           | "databases.a.accept[0]" must be one of
          {'databases': {'a': {URL, 'exclude': {'tables': ['*']}}}}| not a regular expression
          """)
  void explainsAMistakeInOneLineWithoutSecrets(String json, String words) {
    assertThatThrownBy(() ->
            Configuration.parse(
                json.replace("URL", "'url': 'postgresql://h/d'")
                    .replace("DB", "'databases': {'a': {'url': 'postgresql://h/d'}}")
                    .replace('\'', '"')))
        .isInstanceOf(BackupException.class)
        .message()
        .contains(words)
        .doesNotContain("secret")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
  void readsAFileAsWindowsSavesIt(Charset charset, boolean hasBom, @TempDir Path directory)
      throws Exception {
    Path file =
        Files.writeString(directory.resolve("a"), (hasBom ? "\uFEFF" : "") + GREEN, charset);
    assertThat(Configuration.read(file)).isEqualTo(Configuration.parse(GREEN));
  }

  @Test
  void namesTheCauseOfAnotherEncoding(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("a"), GREEN, StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> Configuration.read(file))
        .hasMessageContainingAll("line 2", "save the file as UTF-8");
  }

  @Test
  void readsValuesAndFillsInDefaults() throws Exception {
    Configuration configuration =
        Configuration.parse(
            """
            {"databases": {"a": {"url": "postgresql://u:secret@h/d"}}, "exclude": {"groups": ["x.*"]},
             "kafka": {"bootstrap.servers": "k", "retries": 3, "ssl.key.password": "secret"},
             "connect": {"url": "http://u:secret@h/", "settings": {"b": {}, "a": {}}}}
            """);
    assertThat(configuration.databases().values()).singleElement().hasToString("database a");
    assertThat(configuration.kafka()).containsEntry("retries", "3");
    assertThat(configuration.excluded()).containsExactly("group x.*");
    assertThat(configuration.timeout()).hasSeconds(60);
    assertThat(configuration.connect().orElseThrow()).hasToString("Kafka Connect at http://h");
    assertThat(configuration.connect().orElseThrow().settings().keySet()).containsExactly("b", "a");
    assertThat(configuration.toString()).doesNotContain("secret");
  }

  @Test
  void kafkasPlugInsMayHaveTheirOwnKeys() throws Exception {
    String json =
        """
        {"databases": {"a": {"url": "postgresql://h/d"}}, "kafka": {"bootstrap.servers": "k", %s}}
        """;
    Configuration.parse(json.formatted("\"config.providers.vault.param.url\": \"v\""));
    Configuration.parse(
        json.formatted("\"sasl.login.callback.handler.class\": \"a.Login\", \"a.realm\": \"r\""));
  }

  @Test
  void passesTheUrlToClientProgramsInTheEnvironment() throws Exception {
    assertThat(
            Database.parse("a", "postgres://me:top%20+secret@db1:99,[::1]/a%20b?sslmode=prefer")
                .environment())
        .containsAllEntriesOf(
            Map.of(
                "PGHOST",
                "db1,::1",
                "PGPORT",
                "99,5432",
                "PGDATABASE",
                "a b",
                "PGUSER",
                "me",
                "PGPASSWORD",
                "top +secret",
                "PGSSLMODE",
                "prefer"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          db1/d                               | require     | require
          localhost,db1/d                     | require     | require
          127.0.0.1.example/d                 | require     | require
          [1::1]/d                            | require     | require
          db1/d?sslmode=                      | require     | require
          db1/d?channel_binding=disable       | require     | disable
          db1/d?sslmode=verify-full           | verify-full |
          db1/d?sslmode=disable               | disable     |
          localhost,127.0.0.2:99,[::1]/d      |             |
          """)
  void aRemoteDatabaseNeedsTlsUnlessItHasAMode(String address, String mode, String binding) {
    String withoutRoots = (address.contains("?") ? "&" : "?") + "sslrootcert=/none";
    Map<String, String> variables =
        Database.parse("a", "postgresql://" + address + withoutRoots).environment();
    assertThat(variables.get("PGSSLMODE")).isEqualTo(mode);
    assertThat(variables.get("PGCHANNELBINDING")).isEqualTo(binding);
  }
}
