package cutline.trace;

import cutline.core.Channel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Pairs each send in a log with its receipt, and finds messages that were received twice. */
public final class LoggedMessages {

  private record Key(Channel channel, String id) {}

  private final Map<Key, LoggedMessage> messages = new LinkedHashMap<>();
  private final List<LoggedMessage> repeated = new ArrayList<>();

  public LoggedMessages(EventLog log) {
    for (Event event : log.events()) {
      switch (event.details()) {
        case EventDetails.Outgoing outgoing -> {
          Key key = new Key(new Channel(event.process(), outgoing.to()), outgoing.message());
          messages.putIfAbsent(key, new LoggedMessage(key.channel(), key.id(), event, null));
        }
        case EventDetails.Incoming incoming -> {
          Key key = new Key(new Channel(incoming.from(), event.process()), incoming.message());
          LoggedMessage sent = messages.get(key);
          LoggedMessage received =
              new LoggedMessage(key.channel(), key.id(), sent == null ? null : sent.sent(), event);
          if (sent != null && sent.received() != null) {
            repeated.add(received);
          } else {
            messages.put(key, received);
          }
        }
        default -> {}
      }
    }
  }

  /** Returns the messages in the order in which they first appear in the log. */
  public List<LoggedMessage> all() {
    return new ArrayList<>(messages.values());
  }

  /** Returns a copy of a message for each time that it was received again. */
  public List<LoggedMessage> repeated() {
    return repeated;
  }
}
