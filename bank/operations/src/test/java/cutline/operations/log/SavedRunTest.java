package cutline.operations.log;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.console.log.LogInfo;
import cutline.console.log.LogShape;
import cutline.console.log.WatchedLog;
import cutline.core.ChannelOrder;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedRunTest {

  @TempDir private Path directory;

  private final ProcessNames processes = new ProcessNames(List.of("A", "B"));
  private final LogHeader header =
      new LogHeader("bank", processes, null, 2_000L, ChannelOrder.FIFO);
  private final WatchedLog log =
      WatchedLog.live(
          new LogInfo(LogInfo.MAIN, LogInfo.Mode.LIVE, "Bank", null, null),
          new LogShape(header, null, Map.of("A", 1_000L, "B", 1_000L)));
  private final Collector collector = new Collector(processes, ChannelOrder.FIFO, 100, log::add);
  private long at;

  private void take(String process, EventDetails details) {
    collector.take(new LocalEvent(process, ++at, details));
  }

  private void transfers(int count) {
    for (int transfer = 0; transfer < count; transfer++) {
      take("A", new EventDetails.Send("B", "m" + transfer, 1, null));
      take("B", new EventDetails.Receive("A", "m" + transfer, 1, null, List.of()));
    }
  }

  private void completed(String process, String other) {
    take(process, new EventDetails.MarkerReceive(other, "A.1.1", "A.1.1"));
    take(process, new EventDetails.ChannelClosed(other, "A.1.1"));
    take(process, new EventDetails.Complete("A.1.1"));
  }

  /** While a snapshot is waiting for a stopped branch, thousands of transfers can happen. */
  @Test
  void aLongSnapshotHasADiagram() throws IOException {
    take("A", new EventDetails.RecordState("A.1.1", null));
    take("A", new EventDetails.MarkerSend("B", "A.1.1", "A.1.1"));
    transfers(2_000);
    take("B", new EventDetails.RecordState("A.1.1", null));
    take("B", new EventDetails.MarkerSend("A", "A.1.1", "A.1.1"));
    completed("B", "A");
    completed("A", "B");
    assertThat(SavedRun.save(directory, "7", log)).endsWith("/7/: cut.svg events.ndjson");
    assertThat(directory.resolve("7").resolve("cut.svg")).content().contains("A.1.1");
  }

  @Test
  void keepsEarlierRunsAndDrawsNothingWithoutASnapshot() throws IOException {
    transfers(1);
    SavedRun.save(directory, "7", log);
    assertThat(SavedRun.save(directory, "7", log)).endsWith("/7-2/: events.ndjson");
    assertThat(directory.resolve("7-2").resolve("events.ndjson"))
        .content()
        .startsWith("{\"schema\"");
  }
}
