package cutline.bank.domain;

import cutline.runtime.EngineRefusedException;
import cutline.runtime.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

final class RecordingSender implements Sender<Transfer> {

  record Sent(String to, long amount) {}

  final List<Sent> sent = new ArrayList<>();
  final List<Long> numbers = new ArrayList<>();
  final Set<String> full = new TreeSet<>();
  final Map<String, Map<String, ?>> keyed = new TreeMap<>();
  final Set<String> away = new TreeSet<>();
  final Map<String, Integer> unacknowledged = new TreeMap<>();
  private final List<Runnable> actions = new ArrayList<>();

  @Override
  public void send(String to, Transfer transfer) {
    if (full.contains(to)) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.CHANNEL_FULL, "the channel is full");
    }
    sent.add(new Sent(to, transfer.amount()));
    numbers.add(transfer.number());
  }

  @Override
  @SuppressWarnings("unchecked") // Each name is used with only one type.
  public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
    return (SortedMap<String, V>) keyed.computeIfAbsent(name, _ -> new TreeMap<>());
  }

  @Override
  public int unacknowledged(String to) {
    return unacknowledged.getOrDefault(to, 0);
  }

  @Override
  public boolean isConnected(String to) {
    return !away.contains(to);
  }

  @Override
  public void afterCommit(Runnable action) {
    actions.add(action);
  }

  void commit() {
    actions.forEach(Runnable::run);
    actions.clear();
  }
}
