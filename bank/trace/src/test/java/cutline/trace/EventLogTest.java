package cutline.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.ChannelOrder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class EventLogTest {

  private static final String HEADER =
      "{\"schema\":\"cutline.events/1\",\"bank\":null,\"processes\":[\"A\",\"B\"]}\n";
  private static final String KILL =
      "{\"seq\":1,\"at\":0,\"process\":\"A\",\"clock\":{\"A\":1},\"type\":\"kill\"}\n";

  @TempDir private Path directory;

  private static EventLog read(String text) throws EventLogException, IOException {
    return read(text.getBytes(StandardCharsets.UTF_8));
  }

  private static EventLog read(byte[] bytes) throws EventLogException, IOException {
    return EventLogReader.read("e.ndjson", new ByteArrayInputStream(bytes));
  }

  /**
   * Returns a log with all types of events except {@code restore}, with and without optional
   * fields.
   */
  static EventLog everything() {
    String b = "Bé";
    Histories history = new Histories().with("A", 10).with(b, 0);
    String id = history.send("A", b, 4);
    history
        .record(b, "0")
        .then(b, new EventDetails.MarkerSend("A", "x1", "0"))
        .then("A", new EventDetails.RecordState("0", null))
        .then("A", new EventDetails.MarkerReceive(b, "x1", "0"))
        .then("A", new EventDetails.MarkerSend(b, "x2", "0"))
        .then("A", new EventDetails.ChannelClosed(b, "0"))
        .complete("0", "A")
        .receive("A", b, id, 4, "0", "1")
        .then(b, new EventDetails.MarkerReceive("A", "x2", "0"))
        .then(b, new EventDetails.Abort("1", "no longer needed: \"<&>\""))
        .then(b, new EventDetails.Abort("1", null))
        .then("A", new EventDetails.Kill())
        .then(b, new EventDetails.Disconnect("A"))
        .then("A", new EventDetails.Restart(6L))
        .then("A", new EventDetails.Restart(null))
        .then("A", new EventDetails.Restore("0", 6L))
        .then(b, new EventDetails.Connect("A"))
        .then("A", new EventDetails.Send(b, "m9", Long.MAX_VALUE, null))
        .then("A", new EventDetails.Unreachable())
        .then("A", new EventDetails.Reachable())
        .then("A", new EventDetails.Gap("no send event", null, b))
        .then("A", new EventDetails.Gap("3 events"));
    return Histories.log(List.of("A", b), 10L, history.events());
  }

  @Test
  void logsCanBeReadBack() throws Exception {
    EventLog log = everything();
    assertThat(read(EventJson.lines(log))).isEqualTo(log);
    assertThat(log.events().stream().map(event -> event.details().getClass()).distinct())
        .as("types of events in the log")
        .hasSize(16);
  }

  @ParameterizedTest
  @EnumSource
  void orderOfTheChannelsIsKept(ChannelOrder order) throws Exception {
    EventLog log =
        new EventLog(
            new LogHeader(null, new ProcessNames(List.of("A")), null, null, order), List.of());
    String line = EventJson.lines(log);
    assertThat(read(line).header().order()).isEqualTo(order);
    assertThat(read(line.replace("non-fifo", "fifo")).header().order())
        .isEqualTo(ChannelOrder.FIFO);
  }

  @Test
  void unknownFieldsAreIgnored() throws Exception {
    EventLog log =
        read(
            HEADER.replace("}", ",\"new\":[{\"a\":[1.5e3,true,null]}]}")
                + KILL.replace("}\n", ",\"more\":{\"x\":-1}}\n"));
    assertThat(log.events()).hasSize(1);
    assertThat(log.header().seed()).isNull();
    assertThat(log.header().total()).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"schema\":\"cutline.events/2\"} | the schema is 'cutline.events/2', but must be",
        "{\"schema\":1} | \"schema\" is 1, but must be a string",
        "{} | \"schema\" is missing; it must be a string",
        "[] | the line is not a JSON object",
        "{\"schema\":\"cutline.events/1\"} | \"processes\": 0 processes, but a log must have 1 to 256",
        "{\"schema\":\"cutline.events/1\",\"processes\":[\"A\",\"A\"]} | \"processes\": process A"
            + " is listed twice",
        "{\"schema\":\"cutline.events/1\",\"processes\":[\"A B\"]} | \"processes\": 'A B' is not a"
            + " valid name",
        "{\"schema\":\"cutline.events/1\",\"processes\":[1]} | \"processes\" is [1], but must be a"
            + " list of strings",
        "{\"schema\":\"cutline.events/1\",\"processes\":[\"A\"],\"total\":-1} | \"total\" is -1,"
            + " but must be a whole number from 0",
        "{\"schema\":\"cutline.events/1\",\"processes\":[\"A\"],\"seed\":1.5} | \"seed\" is 1.5,"
            + " but must be a whole number",
        "{\"schema\":\"cutline.events/1\",\"processes\":[\"A\"],\"channels\":\"lifo\"} |"
            + " \"channels\" is 'lifo', but must be fifo or non-fifo",
      })
  void invalidFirstLineIsRejected(String line, String message) {
    assertThatThrownBy(() -> read(line + "\n"))
        .isInstanceOf(EventLogException.class)
        .hasMessageStartingWith("e.ndjson:1: " + message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "\"seq\":1 | \"seq\":0 | \"seq\" is 0, but must be a whole number from 1 to"
            + " 9223372036854775807",
        "\"seq\":1 | \"seq\":9223372036854775808 | \"seq\" is 9223372036854775808, but must be",
        "\"seq\":1, | `` | \"seq\" is missing; it must be a whole number from 1",
        "\"at\":0 | \"at\":-1 | \"at\" is -1, but must be a whole number from 0",
        "\"at\":0 | \"at\":\"0\" | \"at\" is '0', but must be a whole number from 0",
        "\"A\", | \"C\", | \"process\" is 'C', which is not one of the processes in the first line",
        "{\"A\":1} | {\"C\":1} | \"clock\" counts events of 'C', which is not one of the processes",
        "{\"A\":1} | {\"A\":-1} | \"clock.A\" is -1, but must be a whole number from 0 to"
            + " 2147483647",
        "{\"A\":1} | {\"A\":2147483648} | \"clock.A\" is 2147483648, but must be",
        "{\"A\":1} | 1 | \"clock\" is 1, but must be an object with a count for each",
        "\"kill\" | \"die\" | \"type\" is 'die', but must be send, receive, record, marker-send,",
        "\"kill\" | \"send\" | \"to\" is missing; it must be a string",
        "\"kill\" | \"send\",\"to\":\"B\",\"message\":\"m\",\"amount\":0 | \"amount\" is 0, but"
            + " must be a whole number from 1",
        "\"kill\" | \"receive\",\"from\":\"B\",\"message\":\"m\",\"amount\":1,\"recorded\":0 |"
            + " \"recorded\" is 0, but must be a list",
        "\"kill\" | \"complete\",\"snapshot\":\"\\u001b[2J\" | \"snapshot\" is '?[2J', but must"
            + " have at most 200",
        "\"kill\" | \"complete\" | \"snapshot\" is missing; it must be a string",
        "\"kill\" | \"kill\",\"kill\":1,\"kill\":2 | the line is not valid JSON, or has a duplicate"
            + " field",
        "\"kill\" | \"kill | the line is not valid JSON, or has a duplicate field, at column",
      })
  void invalidEventIsRejected(String right, String wrong, String message) {
    String line = KILL.replace(right, wrong);
    assertThat(line).isNotEqualTo(KILL);
    assertThatThrownBy(() -> read(HEADER + line))
        .isInstanceOf(EventLogException.class)
        .hasMessageStartingWith("e.ndjson:2: " + message)
        .message()
        .doesNotContainPattern("\\p{Cc}");
  }

  @Test
  void oversizedLinesAreRejected() {
    assertThatThrownBy(() -> read(HEADER + "{\"x\":\"" + "x".repeat(70_000)))
        .hasMessage("e.ndjson:2: the line is longer than 64 KiB");
    assertThatThrownBy(() -> read(HEADER + "[".repeat(1_000) + "\n")).hasMessageContaining(":2: ");
    assertThatThrownBy(() -> read(HEADER + "{\"x\":" + "[".repeat(1_000) + "\n"))
        .hasMessageContaining(":2: ")
        .hasMessageContaining("more than 16 nested levels");
    assertThatThrownBy(() -> read(HEADER + "{\"x\":" + "9".repeat(5_000) + "}\n"))
        .hasMessageContaining(":2: ");
  }

  @Test
  void truncatedAndUnorderedLogsAreRejected() {
    assertThatThrownBy(() -> read("")).hasMessageStartingWith("e.ndjson is empty");
    assertThatThrownBy(() -> read(HEADER + KILL.strip()))
        .hasMessageStartingWith("e.ndjson:2: the last line has no line break");
    assertThatThrownBy(() -> read(HEADER + KILL + KILL))
        .hasMessageStartingWith("e.ndjson:3: \"seq\" is 1, but must be greater than 1");
    assertThatThrownBy(() -> read(HEADER + "\n"))
        .hasMessageStartingWith("e.ndjson:2: the line is not a");
    assertThatThrownBy(() -> read((HEADER + "{\"\u00ff\n").getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessage("e.ndjson:2: the line is not UTF-8 text");
  }

  @Test
  void directoriesAndMissingFilesAreRejected() {
    assertThatThrownBy(() -> EventLogReader.read(directory))
        .isInstanceOf(EventLogException.class)
        .message()
        .startsWith(directory.toString());
    assertThatThrownBy(() -> EventLogReader.read(directory.resolve("x")))
        .hasMessage(directory.resolve("x") + ": no such file");
  }
}
