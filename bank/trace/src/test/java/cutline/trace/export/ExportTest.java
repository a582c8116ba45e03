package cutline.trace.export;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.EventText;
import cutline.trace.Histories;
import cutline.trace.LogVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the exports of a log with the expected files, byte by byte. To update these files, run
 * this test with {@code -Dcutline.transcripts=rewrite} and review the diff.
 */
class ExportTest {

  private static final Path GOLDEN = Path.of("src/test/resources/cutline/trace/export");
  private static final String HOSTILE = "<b>\"&;#]]>";

  /**
   * Returns a log with an inconsistent cut and a process whose name is full of markup. A transfer
   * that overtakes the marker makes B record its state.
   */
  private static EventLog log() {
    Histories history = new Histories().with("A", 100).with("B", 100).with(HOSTILE, 100);
    String first = history.send("A", "B", 40);
    history
        .record("A", "0")
        .then("A", new EventDetails.MarkerSend("B", "x1", "0"))
        .then("A", new EventDetails.MarkerSend(HOSTILE, "x2", "0"));
    String second = history.send("B", "A", 7);
    String overtaking = history.send("A", "B", 5);
    history
        .then("B", new EventDetails.RecordState("0", 93L, new EventDetails.Cause("A", overtaking)))
        .then("B", new EventDetails.MarkerSend("A", "x3", "0"))
        .then("B", new EventDetails.MarkerSend(HOSTILE, "x4", "0"))
        .receive("A", "B", overtaking, 5)
        .receive("A", "B", first, 40, "0")
        .then("B", new EventDetails.MarkerReceive("A", "x1", "0"))
        .receive("B", "A", second, 7, "0");
    String backward = history.send("A", HOSTILE, 20);
    history
        .receive("A", HOSTILE, backward, 20)
        .then(HOSTILE, new EventDetails.MarkerReceive("A", "x2", "0"))
        .record(HOSTILE, "0")
        .complete("0", "A", "B", HOSTILE)
        .then(HOSTILE, new EventDetails.Kill())
        .then(HOSTILE, new EventDetails.Restart(120L))
        .then("B", new EventDetails.Abort("1", "<script>alert(1)</script>\u0007"))
        .then("A", new EventDetails.Gap("2 events"));
    return Histories.log(List.of("A", "B", HOSTILE), 300L, history.events());
  }

  private static void compare(String name, String now) throws IOException {
    Path file = GOLDEN.resolve(name);
    if ("rewrite".equals(System.getProperty("cutline.transcripts"))) {
      Files.writeString(file, now);
    }
    assertThat(now).isEqualTo(Files.readString(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"log.shiviz", "log.ndjson", "log.txt"})
  void exportsMatchTheGoldenFiles(String name) throws IOException {
    EventLog log = log();
    compare(
        name,
        switch (name) {
          case "log.shiviz" -> ShiVizLog.of(log);
          case "log.ndjson" -> EventJson.lines(log);
          default ->
              log.events().stream()
                  .map(event -> EventText.line(event) + "\n")
                  .collect(Collectors.joining());
        });
  }

  @Test
  void messagesAreDrawnByHowTheyCrossTheCut() {
    var arrows =
        SpaceTimeDiagram.of(LogVerifier.of(log()), 1, Long.MAX_VALUE, null, false).messages();
    assertThat(arrows)
        .filteredOn(arrow -> !arrow.forward().isEmpty())
        .extracting(SpaceTimeDiagram.Arrow::message)
        .containsExactlyInAnyOrder("m1", "m2");
    assertThat(arrows)
        .filteredOn(arrow -> !arrow.backward().isEmpty())
        .extracting(SpaceTimeDiagram.Arrow::message)
        .containsExactly("m4");
    assertThat(arrows)
        .filteredOn(arrow -> arrow.snapshot() != null)
        .extracting(SpaceTimeDiagram.Arrow::message)
        .contains("x1");
  }

  /** If a transfer overtakes the markers of two snapshots, its arrow ends at the first cut. */
  @Test
  void aTransferCanCauseTwoCuts() {
    Histories history = new Histories().with("A", 100).with("B", 100);
    history.record("A", "0").record("A", "1");
    EventDetails.Cause transfer = new EventDetails.Cause("A", history.send("A", "B", 5));
    history
        .then("B", new EventDetails.RecordState("0", 100L, transfer))
        .then("B", new EventDetails.RecordState("1", 100L, transfer))
        .receive("A", "B", transfer.message(), 5);
    EventLog log = Histories.log(List.of("A", "B"), 200L, history.events());
    assertThat(SpaceTimeDiagram.of(LogVerifier.of(log), 1, 6, null, false).messages())
        .extracting(SpaceTimeDiagram.Arrow::caused)
        .containsExactly(4L);
  }

  /** Parses the log as ShiViz does, with the regular expression in the first line. */
  @Test
  void shiVizCanParseEveryEvent() {
    String text = ShiVizLog.of(log());
    List<String> lines = text.lines().toList();
    assertThat(lines.get(1)).isEmpty();
    Pattern parser = Pattern.compile(lines.getFirst().replace("{.*}", "\\{.*\\}"));
    Matcher event = parser.matcher(text.substring(text.indexOf("\n\n") + 2));
    int found = 0;
    while (event.find()) {
      assertThat(log().processes().names()).contains(requireNonNull(event.group("host")));
      found++;
    }
    assertThat(found).isEqualTo(log().events().size());
  }
}
