package cutline.services;

import cutline.services.Outbox.Content;
import cutline.services.Outbox.Summary;
import cutline.services.Received.Position;
import cutline.services.TopicLog.Entry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A channel in which the sender doesn't know all messages that the receiver has handled, because
 * the sender's database has lost its newest commits.
 *
 * @param handled the last handled messages, as far as Kafka still has them
 */
record Forgotten(ChannelName channel, Position last, List<Entry> handled) {

  /** Reading and deleting gigabytes of messages takes longer than the library's usual limit. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /**
   * What has become of the messages that the receiver has handled.
   *
   * @param lost messages that the sender no longer has
   * @param expired how many more messages the sender no longer has. Kafka doesn't have them either
   * @param repeated messages that the sender will send again, although the receiver may have
   *     handled them. Kafka no longer has the messages that would prove it
   */
  record Result(List<Content> lost, long expired, List<Content> repeated) {}

  /**
   * Returns those of the handled messages that their sender doesn't know. A message's number isn't
   * enough to find out: after a loss, another message may have the number.
   */
  static Map<ChannelName, Position> unknown(
      Connection connection, Map<ChannelName, Position> handled) throws SQLException {
    Map<ChannelName, Position> unknown = new TreeMap<>(handled);
    // The service may be deleting messages now, so look for them before reading what was deleted.
    unknown.entrySet().removeAll(Outbox.positions(connection, handled).entrySet());
    if (!unknown.isEmpty()) {
      Map<ChannelName, Sent.Position> sent = Sent.of(connection, unknown.keySet(), false);
      unknown.entrySet().removeIf(each -> each.getValue().number() <= deleted(sent, each.getKey()));
    }
    return unknown;
  }

  private static long deleted(Map<ChannelName, Sent.Position> sent, ChannelName channel) {
    return sent.getOrDefault(channel, Sent.Position.NONE).deleted();
  }

  Result compare(Connection connection) throws SQLException {
    long expired = last.number() - handled.size(); // Kafka has no messages up to this number.
    List<Summary> others = outbox(connection, expired);
    Map<Content, Long> lost = numbers();
    others.removeIf(message -> lost.remove(message.content()) != null);
    long deleted = deleted(Sent.of(connection, List.of(channel), false), channel);
    lost.values().removeIf(number -> number <= deleted);
    List<Content> repeated =
        others.stream()
            .filter(message -> message.number() > 0 && message.number() <= expired)
            .map(Summary::content)
            .toList();
    return new Result(
        List.copyOf(lost.keySet()), Math.max(0, expired - deleted - repeated.size()), repeated);
  }

  /** Returns the sender's messages with numbers up to {@code last}, and those that may be known. */
  private List<Summary> outbox(Connection connection, long last) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, 2 * (int) TIMEOUT.toMillis());
    Sql.update(connection, "SET LOCAL statement_timeout = " + TIMEOUT.toMillis());
    long[] times = Sql.column(handled, entry -> entry.content().sentAt());
    return Outbox.find(connection, channel, last, times);
  }

  /** Returns the numbers of the handled messages, oldest first. */
  private Map<Content, Long> numbers() {
    Map<Content, Long> numbers = new LinkedHashMap<>();
    handled.forEach(entry -> numbers.put(entry.content(), entry.number()));
    return numbers;
  }

  /** Deletes the handled messages, and lets the other ones get new numbers. */
  boolean accept(Connection connection) throws SQLException {
    if (unknown(connection, Map.of(channel, last)).isEmpty()) {
      return false; // The channel has continued in the meantime.
    }
    Map<Content, Long> numbers = numbers();
    List<Summary> known = outbox(connection, 0);
    known.removeIf(message -> !numbers.containsKey(message.content()));
    Outbox.renumber(connection, channel, known);
    Sent.continueAfter(connection, channel, last);
    return true;
  }
}
