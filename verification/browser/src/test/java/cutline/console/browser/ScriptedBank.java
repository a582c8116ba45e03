package cutline.console.browser;

import cutline.console.log.WatchedLog;
import cutline.core.ChannelOrder;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Writes the log of a bank whose messages arrive when the test says so. Each branch has $1,000 and
 * a name of one letter, so "AB" is the channel from A to B. An event takes a microsecond.
 */
final class ScriptedBank {

  private final Collector collector;
  private final List<String> names;
  private final Map<String, Long> balances = new HashMap<>();
  private final Map<String, Queue<EventDetails>> channels = new HashMap<>();

  /** The senders whose channels are being recorded, by snapshot and then by branch. */
  private final Map<String, Map<String, Set<String>>> open = new LinkedHashMap<>();

  private String unlogged = "";
  private long now;
  private int messages;

  ScriptedBank(WatchedLog log) {
    this.collector = new Collector(log.shape().processes(), ChannelOrder.FIFO, 1_000, log::add);
    this.names = log.shape().processes().names();
    names.forEach(name -> balances.put(name, 1_000L));
  }

  void add(String branch, EventDetails details) {
    if (!branch.equals(unlogged)) {
      collector.take(new LocalEvent(branch, ++now, details));
    }
  }

  /** Kills and restarts a branch, which loses the events that it had in {@code steps}. */
  void lose(String branch, Runnable steps) {
    unlogged = branch;
    steps.run();
    unlogged = "";
    add(branch, new EventDetails.Kill());
    add(branch, new EventDetails.Gap("a kill"));
    add(branch, new EventDetails.Restart(balances.get(branch)));
  }

  /** Adds the events that are waiting for lost ones. */
  void release() {
    collector.finish();
  }

  void pass(int millis) {
    now += millis * 1_000L;
  }

  void send(String channel, long amount) {
    String from = channel.substring(0, 1);
    long balance = balances.merge(from, -amount, Long::sum);
    put(channel, new EventDetails.Send(channel.substring(1), "0." + ++messages, amount, balance));
  }

  void record(String branch, String id) {
    add(branch, new EventDetails.RecordState(id, balances.get(branch)));
    List<String> others = names.stream().filter(name -> !name.equals(branch)).toList();
    open.computeIfAbsent(id, _ -> new HashMap<>()).put(branch, new HashSet<>(others));
    others.forEach(to -> put(branch + to, new EventDetails.MarkerSend(to, "0." + ++messages, id)));
  }

  private void put(String channel, EventDetails sent) {
    add(channel.substring(0, 1), sent);
    channel(channel).add(sent);
  }

  private Queue<EventDetails> channel(String name) {
    return channels.computeIfAbsent(name, _ -> new ArrayDeque<>());
  }

  /** Delivers the first message of each channel in a list such as "AB AB CA". */
  void deliver(String list) {
    for (String channel : list.split(" ", -1)) {
      String from = channel.substring(0, 1);
      switch (channel(channel).remove()) {
        case EventDetails.Send(String to, String message, long amount, Long _) -> {
          List<String> recorded =
              open.keySet().stream().filter(id -> senders(id, to).contains(from)).toList();
          long balance = balances.merge(to, amount, Long::sum);
          add(to, new EventDetails.Receive(from, message, amount, balance, recorded));
        }
        case EventDetails.MarkerSend(String to, String message, String id) -> {
          add(to, new EventDetails.MarkerReceive(from, message, id));
          if (senders(id, to).isEmpty()) {
            record(to, id);
          }
          senders(id, to).remove(from);
          add(to, new EventDetails.ChannelClosed(from, id));
          if (senders(id, to).isEmpty()) {
            add(to, new EventDetails.Complete(id));
          }
        }
        default -> throw new AssertionError();
      }
    }
  }

  /** Delivers messages, one from each channel in turn, until none is in flight. */
  void deliverAll() {
    while (channels.values().stream().anyMatch(channel -> !channel.isEmpty())) {
      for (String from : names) {
        names.stream()
            .filter(to -> !channel(from + to).isEmpty())
            .forEach(to -> deliver(from + to));
      }
    }
  }

  private Set<String> senders(String id, String branch) {
    return open.getOrDefault(id, Map.of()).getOrDefault(branch, Set.of());
  }
}
