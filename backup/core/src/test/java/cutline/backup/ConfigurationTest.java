package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``                                                       | at least one database
          []                                                       | must be a JSON object
          {'kafka': {'password': secret}}                          | invalid JSON or a repeated key at line 1
          {DB, DB}                                                 | a repeated key
          {DB, 'topic': []}                                        | unknown key "topic"
          {DB, 'topics': ['a']}                                    | bootstrap.servers
          {DB, 'topics': 'a'}                                      | must be a list
          {DB, 'topics': ['*']}                                    | not a regular expression
          {DB, 'groups': {'g': {}}}                                | group g needs "auto.offset.reset"
          {DB, 'connect': {'url': 'http://u:secret@h h'}}          | like http://HOST:8083
          {DB, 'connect': {'url': 'http://u:secret@h'}}            | bootstrap.servers
          {DB, 'connect': {'settings': {'password': 'secret'}}}    | must be a JSON object
          {DB, 'timeoutSeconds': '1m'}                             | positive whole number
          {'databases': {'../a': {}}}                              | only letters
          {'databases': {'a': {'url': {}}}}                        | needs a "url" like
          {'databases': {'a': {'url': 'jdbc:x://u:secret@h/d'}}}   | needs a "url" like
          {'databases': {'a': {'url': 'postgresql://h/d%'}}}       | needs a "url" like
          {'databases': {'a': {'url': 'postgresql://h/d?x=y'}}}    | may only set
          {DB, 'exclude': {'tables': ['public.a']}}                | beside its "url"
          {'databases': {'a': {URL, 'jobs': 0}}}                   | from 1 to 64
          {'databases': {'a': {URL, 'accept': ['all']}}}           | may only list encoding
          {'databases': {'a': {URL, 'loadedByHand': 'no'}}}        | true or false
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

  @Test
  void passesTheUrlToClientProgramsInTheEnvironment() throws Exception {
    assertThat(
            Database.parse("a", "postgres://me:top%20+secret@db1:99,[::1]/a%20b?sslmode=require")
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
                "require"));
  }
}
