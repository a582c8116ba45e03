package cutline.bank.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import cutline.bank.config.ClientsConfig.Entry;
import cutline.bank.domain.DurationRange;
import cutline.core.ChannelOrder;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientsFileTest {

  private static final Path EXAMPLE = Path.of("../../config.json");

  private static final String SHAPE =
      "{\"clients\": [{\"id\": 1, \"host\": \"127.0.0.1\", \"port\": 9101}]}";

  @TempDir private Path directory;

  private static ClientsConfig parse(String text) throws ConfigurationException {
    return ClientsFile.parse("config.json", text);
  }

  @Test
  void theExampleHasTheDefaults() throws ConfigurationException {
    ClientsConfig example =
        new ClientsConfig(
            List.of(
                new Entry(new Member("1", "127.0.0.1", 9101), 1_000),
                new Entry(new Member("2", "127.0.0.1", 9102), 1_000),
                new Entry(new Member("3", "127.0.0.1", 9103), 1_000)),
            Duration.ofSeconds(10),
            0.2,
            new DurationRange(Duration.ofSeconds(5), Duration.ofSeconds(5)),
            100,
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty());
    assertThat(ClientsFile.read(EXAMPLE)).isEqualTo(example);
    assertThat(
            parse(
                """
                {"clients": [
                  {"id": "1", "host": "127.0.0.1", "port": 9101},
                  {"id": "2", "host": "127.0.0.1", "port": 9102},
                  {"id": "3", "host": "127.0.0.1", "port": 9103}
                ]}
                """))
        .isEqualTo(example);
  }

  @Test
  void everySettingCanBeChanged() throws ConfigurationException {
    assertThat(
            parse(
                """
                {
                  "seed": -9223372036854775808,
                  "clients": [
                    {"id": "Zürich", "host": "::1", "port": 65535, "balance": 9223372036854775797},
                    {"balance": 0, "port": 9.101e3, "host": "h", "id": 7.0},
                    {"id": "--\\u0041", "host": "h", "port": 1}
                  ],
                  "transport": "udp",
                  "maxAmount": 9223372036854775807,
                  "delay": "0s..5s",
                  "probability": 1,
                  "interval": 0.25,
                  "balance": 10,
                  "tls": "certificates"
                }
                """))
        .isEqualTo(
            new ClientsConfig(
                List.of(
                    new Entry(new Member("Zürich", "::1", 65_535), Long.MAX_VALUE - 10),
                    new Entry(new Member("7", "h", 9101), 0),
                    new Entry(new Member("--A", "h", 1), 10)),
                Duration.ofMillis(250),
                1,
                new DurationRange(Duration.ZERO, Duration.ofSeconds(5)),
                Long.MAX_VALUE,
                OptionalLong.of(Long.MIN_VALUE),
                Optional.of(ChannelOrder.NON_FIFO),
                Optional.of("certificates")));
  }

  @ParameterizedTest
  @CsvSource({
    "\"10s\", PT10S",
    "10, PT10S",
    "0.000000001, PT0.000000001S",
    "1e-3, PT0.001S",
    "86400.0, PT24H",
    "\"0.5ms\", PT0.0005S",
  })
  void intervals(String interval, Duration expected) throws ConfigurationException {
    assertThat(parse(ClientsFileExamples.and("\"interval\": " + interval)).interval())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "\"5s\", PT5S, PT5S",
    "2.5, PT2.5S, PT2.5S",
    "0, PT0S, PT0S",
    "1e-2147483647, PT0S, PT0S",
    "\"0s\", PT0S, PT0S",
    "\"0s..5s\", PT0S, PT5S",
    "\" 1ms .. 24h \", PT0.001S, PT24H",
  })
  void delays(String delay, Duration min, Duration max) throws ConfigurationException {
    assertThat(parse(ClientsFileExamples.and("\"delay\": " + delay)).delay())
        .isEqualTo(new DurationRange(min, max));
  }

  @ParameterizedTest
  @CsvSource({"0", "1", "0.2", "1e-9", "1e-2147483647", "-0.0"})
  void probabilities(String probability) throws ConfigurationException {
    assertThat(parse(ClientsFileExamples.and("\"probability\": " + probability)).probability())
        .isEqualTo(new BigDecimal(probability).doubleValue());
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("cutline.bank.config.ClientsFileExamples#notJson")
  @MethodSource("cutline.bank.config.ClientsFileExamples#wrongShape")
  @MethodSource("cutline.bank.config.ClientsFileExamples#wrongMeaning")
  void errorsNameTheirPosition(String text, String message) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageStartingWith(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "X 127.0.0.1 9101",
        "[{\"id\": 1}]",
        "{\"accounts\": {\"X\": [\"127.0.0.1\", \"9101\", 1000]}}",
        "{\"clients\": {\"X\": [\"127.0.0.1\", \"9101\", 1000]}}",
        "{\"clients\": [[\"127.0.0.1\", \"9101\", 1000]], \"money\": 5}",
        "{\"clients\": [{\"id\": \"X\", \"host\": \"h\", \"port\": \"9101\"}]}"
      })
  void aFileInAnotherShapeIsShownOneThatWorks(String text) throws ConfigurationException {
    String message = String.valueOf(catchThrowable(() -> parse(text)).getMessage());
    assertThat(message).endsWith(SHAPE + ")");
    assertThat(parse(SHAPE).clients()).hasSize(1);
  }

  @Test
  void aFileInTheRightShapeNeedsNoExample() {
    assertThatThrownBy(() -> parse(ClientsFileExamples.and("\"probability\": 2")))
        .hasMessageEndingWith("must be from 0 to 1");
  }

  static Stream<String> extensionsOfJson() {
    return Stream.of(
        "NaN", "-Infinity", "+1", "0x1F", "\u001e1", "[1}", "[", "/**/1", "1".repeat(2_000));
  }

  @ParameterizedTest
  @MethodSource("extensionsOfJson")
  void noErrorNamesASettingOfTheParser(String value) {
    assertThatThrownBy(() -> parse("{\"balance\": " + value))
        .message()
        .contains("this is not JSON")
        .doesNotContain("`", "Feature", "enabl", "Source");
  }

  @ParameterizedTest
  @CsvSource({"balance, 1.000", "maxAmount, 25.000", "balance, 1.500"})
  void aPointThatMayGroupThousandsIsRefused(String key, String amount) {
    assertThatThrownBy(() -> parse(ClientsFileExamples.and("\"%s\": %s".formatted(key, amount))))
        .hasMessageStartingWith("config.json:2:1: \"%s\" must be a whole number", key)
        .hasMessageContaining("without a point");
  }

  @Test
  void hostileTextIsShortenedInErrors() {
    assertThatThrownBy(
            () -> parse(ClientsFileExamples.and("\"delay\": \"" + "\\n".repeat(10_000) + "\"")))
        .isInstanceOf(ConfigurationException.class)
        .message()
        .startsWith("config.json:2:1: \"delay\" is invalid: '\\u000a")
        .endsWith("…")
        .hasLineCount(1)
        .hasSizeLessThan(3_000);
  }

  private void assertUnreadable(Path file, String message) {
    assertThatThrownBy(() -> ClientsFile.read(file))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage(file + message);
  }

  @Test
  void unreadableFilesAreNamed() throws IOException {
    assertUnreadable(
        directory.resolve("none"),
        ": no such file (it should contain a JSON object such as " + SHAPE + ")");
    assertUnreadable(directory, " is a directory, not a file");
    assertUnreadable(
        Files.createFile(directory.resolve("empty")),
        ":1:1: the file is empty (the file should contain a JSON object such as " + SHAPE + ")");
    assertUnreadable(
        Files.write(
            directory.resolve("latin1"), "\"Zürich\"".getBytes(StandardCharsets.ISO_8859_1)),
        " is not UTF-8 text; save it as UTF-8");
    assertUnreadable(
        Files.write(directory.resolve("large"), new byte[1024 * 1024 + 1]),
        " is larger than 1 MiB");
  }
}
