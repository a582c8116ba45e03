package cutline.console.web;

import cutline.console.log.LogInfo;
import cutline.console.log.LogShape;
import cutline.console.log.WatchedLog;
import cutline.core.ChannelOrder;
import cutline.trace.Collector;
import cutline.trace.Details;
import cutline.trace.EventLog;
import cutline.trace.LocalEvent;
import cutline.trace.LogHeader;
import cutline.trace.Processes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

final class TestLogs {

  private TestLogs() {}

  static WatchedLog live(String... processes) {
    Map<String, Long> opening = new HashMap<>();
    List.of(processes).forEach(process -> opening.put(process, 1_000L));
    return WatchedLog.live(
        new LogInfo(LogInfo.MAIN, LogInfo.Mode.LIVE, "a bank", null, Instant.EPOCH),
        new LogShape(
            new LogHeader(
                "b1",
                new Processes(List.of(processes)),
                null,
                1_000L * processes.length,
                ChannelOrder.FIFO),
            null,
            opening));
  }

  static Collector into(WatchedLog log) {
    return new Collector(log.shape().processes(), ChannelOrder.FIFO, 1_000, log::add);
  }

  static EventLog withSnapshot() {
    Processes processes = new Processes(List.of("A", "B"));
    List<cutline.trace.Event> events = new ArrayList<>();
    Collector collector = new Collector(processes, ChannelOrder.FIFO, 1_000, events::add);
    observe(collector, "A", 10, new Details.Send("B", "m1", 40, 960L));
    observe(collector, "B", 20, new Details.RecordState("B.1.1", 1_000L));
    observe(collector, "B", 20, new Details.MarkerSend("A", "k1", "B.1.1"));
    observe(collector, "B", 30, new Details.Receive("A", "m1", 40, 1_040L, List.of("B.1.1")));
    observe(collector, "A", 40, new Details.MarkerReceive("B", "k1", "B.1.1"));
    observe(collector, "A", 40, new Details.RecordState("B.1.1", 960L));
    observe(collector, "A", 41, new Details.ChannelClosed("B", "B.1.1"));
    observe(collector, "A", 41, new Details.MarkerSend("B", "k2", "B.1.1"));
    observe(collector, "A", 41, new Details.Complete("B.1.1"));
    observe(collector, "B", 50, new Details.MarkerReceive("A", "k2", "B.1.1"));
    observe(collector, "B", 50, new Details.ChannelClosed("A", "B.1.1"));
    observe(collector, "B", 51, new Details.Complete("B.1.1"));
    observe(collector, "B", 60, new Details.Send("A", "m2", 5, 1_035L));
    return new EventLog(new LogHeader("b1", processes, null, 2_000L, ChannelOrder.FIFO), events);
  }

  static void observe(Collector collector, String process, long at, Details details) {
    collector.take(new LocalEvent(process, at, details));
  }

  static WatchedLog replay() {
    EventLog log = withSnapshot();
    return WatchedLog.ended(
        new LogInfo(LogInfo.MAIN, LogInfo.Mode.REPLAY, "a log", null, null), LogShape.of(log), log);
  }
}
