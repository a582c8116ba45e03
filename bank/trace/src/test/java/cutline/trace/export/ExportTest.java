package cutline.trace.export;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.EventText;
import cutline.trace.Histories;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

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
  @ValueSource(strings = {"log.svg", "log.json", "log.shiviz", "log.ndjson", "log.txt"})
  void exportsMatchTheGoldenFiles(String name) throws IOException {
    EventLog log = log();
    compare(
        name,
        switch (name) {
          case "log.svg" -> SvgDiagram.of(log, null);
          case "log.json" -> EventJson.document(log);
          case "log.shiviz" -> ShiVizLog.of(log);
          case "log.ndjson" -> EventJson.lines(log);
          default ->
              log.events().stream()
                  .map(event -> EventText.line(event) + "\n")
                  .collect(Collectors.joining());
        });
  }

  private static Document parsed(String svg) throws Exception {
    DocumentBuilder builder = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    return builder.parse(new InputSource(new StringReader(svg)));
  }

  @Test
  void namesCannotInjectMarkup() throws Exception {
    Document svg = parsed(SvgDiagram.of(log(), null));
    assertThat(svg.getElementsByTagName("script").getLength()).isZero();
    assertThat(svg.getElementsByTagName("title").item(0).getTextContent()).contains("test");
    assertThat(svg.getElementsByTagName("desc").item(0).getTextContent())
        .contains(
            "The cut of snapshot 0 is INCONSISTENT",
            HOSTILE + " counted $20 that A sent after A's cut (m4).");
  }

  @Test
  void messagesAreDrawnByHowTheyCrossTheCut() {
    assertThat(SvgDiagram.of(log(), null))
        .containsPattern("class=\"forward\".*A→B \\$40 \\(m1\\)")
        .containsPattern("class=\"forward\".*B→A \\$7 \\(m2\\)")
        .containsPattern("class=\"backward\".*A→.* \\$20 \\(m4\\)")
        .containsPattern("class=\"marker\".*A→B marker \\(x1\\)");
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
    assertThat(SpaceTimeDiagram.of(log, 1, 6, null, false).messages())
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

  @Test
  void onlyThePartAroundTheCutOfALongLogIsDrawn() throws Exception {
    Histories history = new Histories().with("A", 100_000).with("B", 0);
    for (int i = 0; i < 3_000; i++) {
      String id = history.send("A", "B", 1);
      if (i == 2_500) {
        history.record("A", "late").record("B", "late").receive("A", "B", id, 1, "late");
      } else {
        history.receive("A", "B", id, 1);
      }
    }
    history.complete("late", "A", "B");
    EventLog log = Histories.log(List.of("A", "B"), 100_000L, history.events());
    String svg = SvgDiagram.of(log, "late");
    assertThat(svg).contains("cut late").contains("class=\"forward\"");
    assertThat(parsed(svg).getElementsByTagName("circle").getLength()).isLessThan(2_100);
    assertThat(log.mentions("late")).isTrue();
    assertThat(log.mentions("later")).isFalse();
  }
}
