package cutline.operations.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.ChannelOrder;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class MergedBranchLogsTest {

  private static final LogHeader HEADER =
      new LogHeader("b1", new ProcessNames(List.of("A", "B")), null, 2_000L, ChannelOrder.FIFO);

  private final List<Event> events = new ArrayList<>();
  private final List<String> terminal = new ArrayList<>();
  private final AtomicBoolean brokenOff = new AtomicBoolean();
  private final MergedBranchLogs logs =
      new MergedBranchLogs(HEADER, events::add, terminal::add, () -> brokenOff.set(true));

  private static String send(long number) {
    return EventJson.line(number, 0, new EventDetails.Send("B", "0." + number, 5, null));
  }

  @Test
  void whatABranchPrintsGoesToTheTerminal() {
    logs.read("A", EventJson.line("A", HEADER));
    logs.read("A", "recording A.1.1");
    logs.read("A", "{B=5}\033[2J");
    logs.read("A", "no line break" + send(1));
    logs.read("A", EventJson.line(0, 0, new EventDetails.Connect("B")));
    assertThat(terminal).containsExactly("A: recording A.1.1", "A: {B=5} [2J", "A: no line break");
    assertThat(events).hasSize(2);
    assertThat(brokenOff).isFalse();
  }

  @Test
  void anInvalidEventEndsTheLog() {
    logs.read("A", send(1));
    logs.read("A", send(1));
    assertThat(terminal).singleElement().asString().startsWith("The log ends here: ");
    assertThat(brokenOff).isTrue();
  }
}
