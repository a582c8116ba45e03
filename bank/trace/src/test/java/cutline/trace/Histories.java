package cutline.trace;

import cutline.core.ChannelOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

public final class Histories {

  private int receipts;
  private final Map<String, Long> balances = new HashMap<>();
  private final List<LocalEvent> events = new ArrayList<>();
  private long at;
  private int messages;

  public static EventLog log(
      List<String> processes, @Nullable Long total, List<LocalEvent> observations) {
    ProcessNames all = new ProcessNames(processes);
    List<Event> events = new ArrayList<>();
    Collector collector = new Collector(all, ChannelOrder.FIFO, 1_000, events::add);
    observations.forEach(collector::take);
    collector.finish();
    return new EventLog(new LogHeader("test", all, null, total, ChannelOrder.FIFO), events);
  }

  public Histories with(String process, long balance) {
    balances.put(process, balance);
    return this;
  }

  public List<LocalEvent> events() {
    return events;
  }

  int receipts() {
    return receipts;
  }

  public Histories then(String process, EventDetails details) {
    events.add(new LocalEvent(process, at++, details));
    return this;
  }

  public String send(String from, String to, long amount) {
    String id = "m" + ++messages;
    long balance = balances.merge(from, -amount, Long::sum);
    then(from, new EventDetails.Send(to, id, amount, balance));
    return id;
  }

  /** Adds the receipt of money that the snapshots in {@code recorded} count as in flight. */
  public Histories receive(String from, String to, String id, long amount, String... recorded) {
    long balance = balances.merge(to, amount, Long::sum);
    return then(to, new EventDetails.Receive(from, id, amount, balance, List.of(recorded)));
  }

  public Histories record(String process, String snapshot) {
    return then(process, new EventDetails.RecordState(snapshot, balances.get(process)));
  }

  public Histories complete(String snapshot, String... processes) {
    for (String process : processes) {
      then(process, new EventDetails.Complete(snapshot));
    }
    return this;
  }

  static Histories random(long seed) {
    Random random = new Random(seed);
    Histories history = new Histories().with("A", 100).with("B", 100).with("C", 100);
    List<String> names = List.of("A", "B", "C");
    Map<String, List<String>> inFlight = new HashMap<>();
    for (int step = 0; step < 80; step++) {
      String from = names.get(random.nextInt(3));
      String to = names.get((names.indexOf(from) + 1 + random.nextInt(2)) % 3);
      List<String> channel = inFlight.computeIfAbsent(from + to, _ -> new ArrayList<>());
      if (random.nextInt(3) == 0 && !channel.isEmpty()) {
        String id = channel.removeFirst();
        if (id.startsWith("x")) {
          history.then(to, new EventDetails.MarkerReceive(from, id, "0"));
        } else {
          history.receive(from, to, id, 1);
        }
        history.receipts++;
      } else if (random.nextInt(5) == 0) {
        String id = "x" + step;
        history.then(from, new EventDetails.MarkerSend(to, id, "0"));
        channel.add(id);
      } else if (random.nextInt(6) == 0) {
        history.record(from, "" + step);
      } else {
        channel.add(history.send(from, to, 1));
      }
    }
    return history;
  }
}
