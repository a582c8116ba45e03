package cutline.simulation.scenario;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The messages that a user wants dropped or delayed when a scenario is run again. */
public record MessageChanges(Map<String, Change> byMessage) {

  public static final MessageChanges NONE = new MessageChanges(Collections.emptyMap());

  public sealed interface Change {

    record Drop() implements Change {}

    /**
     * The message arrives {@code ticks} ticks later, and delays the messages behind it on its
     * channel.
     */
    record Delay(int ticks) implements Change {}
  }

  public MessageChanges {
    byMessage = Collections.unmodifiableMap(new TreeMap<>(byMessage));
  }

  public List<String> lost() {
    return byMessage.entrySet().stream()
        .filter(change -> change.getValue() instanceof Change.Drop)
        .map(Map.Entry::getKey)
        .toList();
  }
}
