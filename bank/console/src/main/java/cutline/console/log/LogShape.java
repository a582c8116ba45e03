package cutline.console.log;

import cutline.core.Channel;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The structure of a log. If {@code channels} is {@code null}, every process has a channel to every
 * other process.
 */
public record LogShape(
    LogHeader header, @Nullable SortedSet<Channel> channels, Map<String, Long> opening) {

  public static LogShape of(EventLog log) {
    return new LogShape(log.header(), null, openingOf(log));
  }

  public ProcessNames processes() {
    return header.processes();
  }

  List<String> senders(String process) {
    SortedSet<Channel> known = channels;
    return known == null
        ? processes().names().stream().filter(name -> !name.equals(process)).toList()
        : known.stream()
            .filter(channel -> channel.to().equals(process))
            .map(Channel::from)
            .toList();
  }

  /**
   * Computes each process's opening balance from the first balance in its events, by undoing all
   * transfers up to that event. If only one opening balance is unknown, computes it from the bank's
   * total.
   */
  private static Map<String, Long> openingOf(EventLog log) {
    Map<String, Long> opening = new HashMap<>();
    Map<String, Long> change = new HashMap<>();
    Set<String> lost = new HashSet<>();
    for (Event event : log.events()) {
      String process = event.process();
      if (opening.containsKey(process) || lost.contains(process)) {
        continue;
      }
      EventDetails details = event.details();
      change.merge(process, details.change(), Math::addExact);
      Long balance = details.balance();
      if (details instanceof EventDetails.Restore || details instanceof EventDetails.Gap) {
        lost.add(process);
      } else if (balance != null) {
        opening.put(process, Math.subtractExact(balance, change.getOrDefault(process, 0L)));
      }
    }
    Long total = log.header().total();
    List<String> unknown =
        log.processes().names().stream().filter(name -> !opening.containsKey(name)).toList();
    if (total != null && unknown.size() == 1) {
      long known = opening.values().stream().reduce(0L, Math::addExact);
      opening.put(unknown.getFirst(), Math.subtractExact(total, known));
    }
    return Collections.unmodifiableMap(opening);
  }
}
