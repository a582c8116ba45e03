package cutline.services;

import cutline.services.Received.Position;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/**
 * The last message in each channel that a receiver has seen committed. If one of PostgreSQL's
 * processes crashes, the server undoes the commits that weren't on disk yet. It keeps its start
 * time, so the database's id doesn't change. The receiver must then read those messages again. It
 * can't wait for their sender, which has already deleted them if they were confirmed before a
 * failover.
 */
final class Handled {

  private final Map<ChannelName, Long> numbers = new HashMap<>();

  void add(Incoming message) {
    numbers.merge(message.origin(), message.numbered().number(), Math::max);
  }

  long last(ChannelName origin) {
    return numbers.getOrDefault(origin, 0L);
  }

  /** Call this before reading from the stored {@link TopicPositions} again. */
  void clear() {
    numbers.clear();
  }

  /** Records the number that the database reports for a channel. Throws if it has gone down. */
  void check(ChannelName origin, long last) {
    if (numbers.merge(origin, last, Math::max) > last) {
      throw new IllegalStateException(
          "the database has lost its last commits, so this service has to read its messages again");
    }
  }

  void checkAll(Connection connection) throws SQLException {
    Map<ChannelName, Position> now = Received.positions(connection, numbers.keySet());
    for (ChannelName origin : numbers.keySet()) {
      check(origin, now.getOrDefault(origin, Position.NONE).number());
    }
  }
}
