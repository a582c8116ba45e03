package cutline.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.ChannelOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CollectorTest {

  private static final ProcessNames ABC = new ProcessNames(List.of("A", "B", "C"));

  private final List<Event> events = new ArrayList<>();
  private final Collector collector = new Collector(ABC, ChannelOrder.FIFO, 100, events::add);

  private void take(String process, EventDetails details) {
    collector.take(new LocalEvent(process, 0, details));
  }

  private List<String> lines() {
    return events.stream().map(event -> EventText.line(event) + " " + event.clock()).toList();
  }

  private static EventDetails send(String to, String id) {
    return new EventDetails.Send(to, id, 1, null);
  }

  private static EventDetails receive(String from, String id) {
    return new EventDetails.Receive(from, id, 1, null, List.of());
  }

  @Test
  void receiptWaitsForTheSendEvent() {
    take("B", receive("A", "m1"));
    take("B", send("C", "m1"));
    take("C", receive("B", "m1"));
    assertThat(events).isEmpty();
    take("A", send("B", "m1"));
    assertThat(lines())
        .containsExactly(
            "A sent $1 to B (m1). {A=1}",
            "B received $1 from A (m1). {A=1, B=1}",
            "B sent $1 to C (m1). {A=1, B=2}",
            "C received $1 from B (m1). {A=1, B=2, C=1}");
    assertThat(events).extracting(Event::seq).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void markersAdvanceClocksAsMessagesDo() {
    take("B", new EventDetails.MarkerReceive("A", "x", "0"));
    take("A", new EventDetails.MarkerSend("B", "x", "0"));
    assertThat(lines().getLast()).endsWith("{A=1, B=1}");
  }

  @Test
  void eventsThatWaitTooLongAreReleased() {
    take("B", receive("A", "m1"));
    collector.releaseStale();
    take("C", receive("A", "m2"));
    assertThat(events).isEmpty();
    collector.releaseStale();
    assertThat(lines())
        .containsExactly(
            "B revealed a gap in A's log: the log has no send event for m1 on A→B. {B=1}",
            "B received $1 from A (m1). {B=2}");
    take("A", send("C", "m2"));
    collector.releaseStale();
    assertThat(lines().subList(2, 4))
        .containsExactly("A sent $1 to C (m2). {A=1}", "C received $1 from A (m2). {A=1, C=1}");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void clocksDoNotDependOnTheInterleaving(long seed) {
    Histories history = Histories.random(seed);
    assertThat(history.receipts()).isGreaterThan(8);
    Map<String, VectorClock> reference = clocks(history.events());
    Random random = new Random(seed);
    for (int mix = 0; mix < 50; mix++) {
      assertThat(clocks(mixed(history.events(), random))).isEqualTo(reference);
    }
  }

  /** Shuffles the events, but keeps the events of each process in order. */
  private static List<LocalEvent> mixed(List<LocalEvent> observations, Random random) {
    Map<String, Queue<LocalEvent>> queues = new LinkedHashMap<>();
    for (LocalEvent event : observations) {
      queues.computeIfAbsent(event.process(), _ -> new ArrayDeque<>()).add(event);
    }
    List<LocalEvent> mixed = new ArrayList<>();
    while (mixed.size() < observations.size()) {
      List<Queue<LocalEvent>> open =
          queues.values().stream().filter(queue -> !queue.isEmpty()).toList();
      mixed.add(open.get(random.nextInt(open.size())).remove());
    }
    return mixed;
  }

  private static Map<String, VectorClock> clocks(List<LocalEvent> observations) {
    EventLog log = Histories.log(ABC.names(), null, observations);
    assertThat(log.events()).hasSameSizeAs(observations);
    assertThat(log.events()).noneMatch(event -> event.details() instanceof EventDetails.Gap);
    Map<String, VectorClock> clocks = new HashMap<>();
    Map<String, Integer> own = new HashMap<>();
    for (Event event : log.events()) {
      int process = ABC.number(event.process());
      assertThat(event.clock().of(process)).isEqualTo(own.merge(event.process(), 1, Integer::sum));
      for (Event other : log.events()) {
        if (other.seq() > event.seq()) {
          int later = ABC.number(other.process());
          assertThat(event.clock().of(later)).isLessThan(other.clock().of(later));
        }
      }
      clocks.put(event.process() + " " + event.at(), event.clock());
    }
    return clocks;
  }

  @Test
  void gapAtTheSenderDoesNotStopTheReceiver() {
    take("A", new EventDetails.Gap("12 events"));
    take("B", receive("A", "lost"));
    take("B", receive("A", "m2"));
    assertThat(lines()).hasSize(1);
    take("A", send("B", "m2"));
    assertThat(lines())
        .containsExactly(
            "A has a gap in its log: 12 events. {A=1}",
            "A sent $1 to B (m2). {A=2}",
            "B revealed a gap in A's log: the log has no send event for lost on A→B. {B=1}",
            "B received $1 from A (lost). {B=2}",
            "B received $1 from A (m2). {A=2, B=3}");
  }

  @Test
  void killedProcessMayLeaveEventsUnreported() {
    take("A", send("B", "m1"));
    take("A", new EventDetails.Kill());
    take("A", new EventDetails.Restart(7L));
    take("B", receive("A", "m1"));
    take("B", receive("A", "unreported"));
    assertThat(lines()).hasSize(4);
    take("A", send("B", "m3"));
    assertThat(lines())
        .contains(
            "B received $1 from A (m1). {A=1, B=1}",
            "B received $1 from A (unreported). {A=1, B=3}");
  }

  @Test
  void sendEventThatIsHeldBackStillRevealsTheGapBeforeIt() {
    take("A", receive("B", "lost"));
    take("A", send("B", "m1"));
    take("A", receive("B", "m2"));
    take("B", new EventDetails.Restart(7L));
    take("B", receive("A", "m1"));
    take("B", send("A", "m2"));
    assertThat(lines().subList(1, lines().size()))
        .containsExactly(
            "A revealed a gap in B's log: the log has no send event for lost on B→A. {A=1}",
            "A received $1 from B (lost). {A=2}",
            "A sent $1 to B (m1). {A=3}",
            "B received $1 from A (m1). {A=3, B=2}",
            "B sent $1 to A (m2). {A=3, B=3}",
            "A received $1 from B (m2). {A=4, B=3}");
  }

  /**
   * The numbers in message ids show whether a message is missing or was only overtaken by other
   * messages.
   */
  @Test
  void overtakingMessageIsNotAGap() {
    Collector unordered = new Collector(ABC, ChannelOrder.NON_FIFO, 100, events::add);
    unordered.take(new LocalEvent("A", 1, new EventDetails.Gap("12 events")));
    unordered.take(new LocalEvent("A", 2, send("B", "0.13")));
    unordered.take(new LocalEvent("B", 3, receive("A", "0.14")));
    assertThat(lines()).hasSize(2);
    unordered.take(new LocalEvent("A", 4, send("B", "0.14")));
    unordered.take(new LocalEvent("B", 5, receive("A", "0.13")));
    unordered.take(new LocalEvent("B", 6, receive("A", "0.9")));
    unordered.take(new LocalEvent("B", 7, receive("A", "1.1")));
    assertThat(lines())
        .containsExactly(
            "A has a gap in its log: 12 events. {A=1}",
            "A sent $1 to B (0.13). {A=2}",
            "A sent $1 to B (0.14). {A=3}",
            "B received $1 from A (0.14). {A=3, B=1}",
            "B received $1 from A (0.13). {A=3, B=2}",
            "B revealed a gap in A's log: the log has no send event for 0.9 on A→B. {A=3, B=3}",
            "B received $1 from A (0.9). {A=3, B=4}");
  }

  @Test
  void eventsPastTheLimitAreReleased() {
    Collector small = new Collector(ABC, ChannelOrder.FIFO, 3, events::add);
    for (int i = 1; i <= 10; i++) {
      small.take(new LocalEvent("B", i, receive("A", "m" + i)));
    }
    assertThat(events).hasSize(14);
    assertThat(events.getFirst().details())
        .isEqualTo(
            new EventDetails.Gap(
                "too many events were waiting for the send event of m1 on A→B", null, "A"));
    small.finish();
    assertThat(events).hasSize(20);
  }

  @Test
  void unreceivedMessagesPastTheLimitAreForgotten() {
    Collector small = new Collector(ABC, ChannelOrder.FIFO, 3, events::add);
    for (int i = 1; i <= 5; i++) {
      small.take(new LocalEvent("A", i, send("B", "m" + i)));
    }
    for (int i = 1; i <= 5; i++) {
      small.take(new LocalEvent("B", i, receive("A", "m" + i)));
    }
    small.finish();
    assertThat(lines()).contains("B received $1 from A (m5). {A=5, B=7}").hasSize(12);
  }

  @Test
  void unknownProcessIsRejected() {
    assertThatThrownBy(() -> take("D", new EventDetails.Kill()))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
