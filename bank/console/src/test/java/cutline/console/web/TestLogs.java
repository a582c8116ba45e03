package cutline.console.web;

import cutline.console.log.LogInfo;
import cutline.console.log.LogShape;
import cutline.console.log.WatchedLog;
import cutline.core.ChannelOrder;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import cutline.trace.LocalEvent;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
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
                new ProcessNames(List.of(processes)),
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
    ProcessNames processes = new ProcessNames(List.of("A", "B"));
    List<cutline.trace.Event> events = new ArrayList<>();
    Collector collector = new Collector(processes, ChannelOrder.FIFO, 1_000, events::add);
    observe(collector, "A", 10, new EventDetails.Send("B", "m1", 40, 960L));
    observe(collector, "B", 20, new EventDetails.RecordState("B.1.1", 1_000L));
    observe(collector, "B", 20, new EventDetails.MarkerSend("A", "k1", "B.1.1"));
    observe(collector, "B", 30, new EventDetails.Receive("A", "m1", 40, 1_040L, List.of("B.1.1")));
    observe(collector, "A", 40, new EventDetails.MarkerReceive("B", "k1", "B.1.1"));
    observe(collector, "A", 40, new EventDetails.RecordState("B.1.1", 960L));
    observe(collector, "A", 41, new EventDetails.ChannelClosed("B", "B.1.1"));
    observe(collector, "A", 41, new EventDetails.MarkerSend("B", "k2", "B.1.1"));
    observe(collector, "A", 41, new EventDetails.Complete("B.1.1"));
    observe(collector, "B", 50, new EventDetails.MarkerReceive("A", "k2", "B.1.1"));
    observe(collector, "B", 50, new EventDetails.ChannelClosed("A", "B.1.1"));
    observe(collector, "B", 51, new EventDetails.Complete("B.1.1"));
    observe(collector, "B", 60, new EventDetails.Send("A", "m2", 5, 1_035L));
    return new EventLog(new LogHeader("b1", processes, null, 2_000L, ChannelOrder.FIFO), events);
  }

  static void observe(Collector collector, String process, long at, EventDetails details) {
    collector.take(new LocalEvent(process, at, details));
  }

  static WatchedLog replay() {
    EventLog log = withSnapshot();
    return WatchedLog.ended(
        new LogInfo(LogInfo.MAIN, LogInfo.Mode.REPLAY, "a log", null, null), LogShape.of(log), log);
  }
}
