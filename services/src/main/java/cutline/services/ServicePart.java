package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One service's part of a snapshot: a state of its database, and the positions of its channels in
 * that state.
 *
 * @param exported the name of the exported PostgreSQL snapshot, for {@code pg_dump --snapshot};
 *     {@code null} if the state can be recovered only from the database's archived log
 * @param lsn the position in the database's log to recover to ({@code recovery_target_lsn})
 * @param timeline the timeline to which {@code lsn} belongs
 * @param sent the last assigned message number in each channel {@code receiver/partition}
 * @param deleted the number of the last message deleted from the outbox, for each channel in {@code
 *     sent}
 * @param received the last handled message number in each channel {@code sender/partition}
 * @param checksums a checksum of the handled messages, for each channel in {@code received}
 * @param unsent how many messages in the outbox had no number yet
 * @param waiting how many received messages were still in the {@link Inbox}
 * @param reason why the state could not be pinned; {@code null} if it was pinned
 */
public record ServicePart(
    String service,
    @Nullable String exported,
    String lsn,
    int timeline,
    Map<String, Long> sent,
    Map<String, Long> deleted,
    Map<String, Long> received,
    Map<String, Long> checksums,
    long unsent,
    long waiting,
    @Nullable String reason) {

  private static final String FAILED = "reason ";
  private static final Pattern NUMBER = Pattern.compile("(\\S+)=(\\d+)");

  static ServicePart failed(String service, String reason) {
    Map<String, Long> none = Map.of();
    return new ServicePart(service, null, "", 0, none, none, none, none, 0, 0, reason);
  }

  static ServicePart late(String service) {
    return failed(service, "it did not record its state in time");
  }

  /** Reads the channels' positions in the connection's current transaction. */
  static ServicePart read(
      Connection connection, String service, @Nullable String exported, String lsn, int timeline)
      throws SQLException {
    Map<String, Long> sent = new TreeMap<>();
    Map<String, Long> deleted = new TreeMap<>();
    Sent.all(connection)
        .forEach((channel, position) -> {
          sent.put("" + channel, position.number());
          deleted.put("" + channel, position.deleted());
        });
    Map<String, Long> received = new TreeMap<>();
    Map<String, Long> checksums = new TreeMap<>();
    Received.positions(connection)
        .forEach((origin, position) -> {
          received.put("" + origin, position.number());
          checksums.put("" + origin, position.checksum());
        });
    long unsent =
        Sql.number(connection, "SELECT count(*) FROM cutline.outbox WHERE number IS NULL");
    long waiting = Inbox.read(connection).waiting();
    return new ServicePart(
        service, exported, lsn, timeline, sent, deleted, received, checksums, unsent, waiting,
        null);
  }

  /** Returns the last handled messages of a sender, except those that it had already deleted. */
  static Map<ChannelName, Received.Position> unconfirmed(
      String sender, Map<String, ServicePart> parts) {
    Map<String, Long> deleted = Objects.requireNonNull(parts.get(sender)).deleted;
    Map<ChannelName, Received.Position> handled = new TreeMap<>();
    for (ServicePart receiver : parts.values()) {
      for (int partition = 0; partition < Broker.PARTITIONS; partition++) {
        ChannelName channel = new ChannelName(receiver.service, partition);
        String origin = "" + new ChannelName(sender, partition);
        long last = receiver.received.getOrDefault(origin, 0L);
        if (last > deleted.getOrDefault("" + channel, 0L)) {
          handled.put(
              channel, new Received.Position(last, receiver.checksums.getOrDefault(origin, 0L)));
        }
      }
    }
    return handled;
  }

  /** Returns the part as an entry for the control topic. */
  String text() {
    String head = "%s %s %s %s %s".formatted(exported, lsn, timeline, unsent, waiting);
    return reason != null
        ? FAILED + reason
        : String.join("\n", head, text(sent), text(deleted), text(received), text(checksums));
  }

  private static String text(Map<String, Long> numbers) {
    return numbers.entrySet().stream().map(String::valueOf).collect(Collectors.joining(" "));
  }

  static ServicePart of(String service, String text) {
    String[] lines = text.split("\n", -1);
    if (text.startsWith(FAILED)) {
      return failed(service, text.substring(FAILED.length()));
    } else if (lines.length < 5) {
      return failed(service, "it uses an older version of Cutline: upgrade it");
    }
    String[] words = lines[0].split(" ", -1);
    return new ServicePart(
        service,
        words[0].equals("null") ? null : words[0],
        words[1],
        Integer.parseInt(words[2]),
        numbers(lines[1]),
        numbers(lines[2]),
        numbers(lines[3]),
        numbers(lines[4]),
        Long.parseLong(words[3]),
        Long.parseLong(words[4]),
        null);
  }

  private static Map<String, Long> numbers(String text) {
    Map<String, Long> numbers = new TreeMap<>();
    NUMBER
        .matcher(text)
        .results()
        .forEach(each -> numbers.put(each.group(1), Long.valueOf(each.group(2))));
    return numbers;
  }
}
