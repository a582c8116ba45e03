package cutline.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.ChannelOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalLogTest {

  private static final LogHeader HEADER =
      new LogHeader("bank", new ProcessNames(List.of("A", "B")), null, 10L, ChannelOrder.FIFO);
  private static final String A = EventJson.line("A", HEADER);

  @TempDir private Path directory;

  private static String send(long number, String message) {
    return EventJson.line(number, number, new EventDetails.Send("B", message, 1, null));
  }

  private LocalLog read(String text) throws IOException, EventLogException {
    return LocalLogReader.read(Files.writeString(directory.resolve("log"), text));
  }

  private static List<String> types(List<LocalEvent> observations) {
    return observations.stream().map(each -> each.details().type()).toList();
  }

  @Test
  void missingNumberIsAGap() throws Exception {
    LocalLog log = read(String.join("\n", A, send(1, "m1"), send(4, "m4"), ""));
    assertThat(types(log.events())).containsExactly("send", "gap", "send");
    assertThat(log.events().get(1).details())
        .isEqualTo(new EventDetails.Gap("its events 2 to 3 are missing"));
  }

  @Test
  void restartedProcessContinuesAfterATruncatedLine() throws Exception {
    String cutOff = send(2, "m2").substring(0, 20);
    assertThat(types(read(String.join("\n", A, send(1, "m1"), cutOff)).events()))
        .containsExactly("send");
    assertThat(
            types(read(String.join("\n", A, send(1, "m1"), cutOff, A, send(2, "m2"), "")).events()))
        .containsExactly("send", "send");
    assertThat(
            types(read(String.join("\n", A, send(1, "m1"), cutOff, A, send(3, "m3"), "")).events()))
        .containsExactly("send", "gap", "send");
  }

  @Test
  void errorNamesTheInvalidLine() {
    assertThatThrownBy(() -> read(String.join("\n", A, "{\"numb", send(1, "m1"), "")))
        .isInstanceOf(EventLogException.class)
        .hasMessageContaining("log:2: the line is not valid JSON");
    assertThatThrownBy(() -> read(String.join("\n", A, send(2, "m1"), send(1, "m2"), "")))
        .hasMessageContaining("log:3: \"number\" is 1, but must be at least 3");
    LocalEvent twice =
        new LocalEvent("A", 1, new EventDetails.Receive("B", "m1", 1, null, List.of("0", "0")));
    assertThatThrownBy(() -> read(String.join("\n", A, EventJson.line(1, 1, twice.details()), "")))
        .hasMessageContaining("log:2: \"recorded\" names a snapshot twice");
  }

  @Test
  void mergedLogIsInCausalOrder() throws Exception {
    List<LocalEvent> sender = new ArrayList<>();
    List<LocalEvent> receiver = new ArrayList<>();
    for (int message = 0; message < 50; message++) {
      String id = "m" + message;
      // The receiver's clock is behind the sender's, so sorting by time alone would put the receipt
      // of each message before its sending.
      sender.add(new LocalEvent("A", 1_000 + message, new EventDetails.Send("B", id, 1, null)));
      receiver.add(
          new LocalEvent("B", message, new EventDetails.Receive("A", id, 1, null, List.of())));
    }
    EventLog log =
        LocalLog.merge(
            List.of(new LocalLog(HEADER, "B", receiver), new LocalLog(HEADER, "A", sender)));
    assertThat(log.events())
        .hasSize(100)
        .noneMatch(event -> event.details() instanceof EventDetails.Gap);
    assertThat(LogVerifier.of(log).ofLog()).isEmpty();
    assertThat(log.events().getLast().clock().of(0)).isEqualTo(50);
  }

  @Test
  void missingLogIsAGap() throws Exception {
    EventLog log = LocalLog.merge(List.of(new LocalLog(HEADER, "A", List.of())));
    assertThat(log.events())
        .extracting(event -> event.process() + " " + event.details().type())
        .containsExactly("B gap");
    LocalLog twice = new LocalLog(HEADER, "A", List.of());
    assertThatThrownBy(() -> LocalLog.merge(List.of(twice, twice)))
        .hasMessage("there are two logs from A");
  }
}
