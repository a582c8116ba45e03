package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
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
    long unsent,
    long waiting,
    @Nullable String reason) {

  static ServicePart failed(String service, String reason) {
    return new ServicePart(service, null, "", 0, Map.of(), Map.of(), Map.of(), 0, 0, reason);
  }

  /** Reads the channels' positions in the connection's current transaction. */
  static ServicePart read(
      Connection connection, String service, @Nullable String exported, String lsn, int timeline)
      throws SQLException {
    Map<String, Long> sent = new TreeMap<>();
    Map<String, Long> deleted = new TreeMap<>();
    Sent.all(connection)
        .forEach((channel, position) -> {
          String name = channel.receiver() + "/" + channel.partition();
          sent.put(name, position.number());
          deleted.put(name, position.deleted());
        });
    Map<String, Long> received = new TreeMap<>();
    Received.positions(connection)
        .forEach((origin, position) ->
            received.put(origin.sender() + "/" + origin.partition(), position.number()));
    long unsent = Outbox.countUnnumbered(connection, Long.MAX_VALUE);
    long waiting = Inbox.read(connection).waiting();
    return new ServicePart(
        service, exported, lsn, timeline, sent, deleted, received, unsent, waiting, null);
  }

  /** Returns the part as an entry for the control topic. */
  String text() {
    StringBuilder text = new StringBuilder();
    if (reason != null) {
      return text.append("reason ").append(reason).append('\n').toString();
    }
    if (exported != null) {
      text.append("exported ").append(exported).append('\n');
    }
    text.append("lsn %s %s\n".formatted(lsn, timeline));
    sent.forEach((channel, number) ->
        text.append("sent %s %s %s\n".formatted(channel, number, deleted.get(channel))));
    received.forEach(
        (channel, number) -> text.append("received %s %s\n".formatted(channel, number)));
    return text.append("unsent %s\nwaiting %s\n".formatted(unsent, waiting)).toString();
  }

  static ServicePart of(String service, String text) {
    String exported = null;
    String lsn = "";
    int timeline = 0;
    String reason = null;
    Map<String, Long> sent = new TreeMap<>();
    Map<String, Long> deleted = new TreeMap<>();
    Map<String, Long> received = new TreeMap<>();
    long unsent = 0;
    long waiting = 0;
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      switch (words[0]) {
        case "exported" -> exported = words[1];
        case "lsn" -> {
          lsn = words[1];
          timeline = Integer.parseInt(words[2]);
        }
        case "sent" -> {
          sent.put(words[1], Long.valueOf(words[2]));
          deleted.put(words[1], Long.valueOf(words[3]));
        }
        case "received" -> received.put(words[1], Long.valueOf(words[2]));
        case "unsent" -> unsent = Long.parseLong(words[1]);
        case "waiting" -> waiting = Long.parseLong(words[1]);
        case "reason" -> reason = line.substring("reason ".length());
        default -> {} // A later version of Cutline may add other lines.
      }
    }
    return new ServicePart(
        service, exported, lsn, timeline, sent, deleted, received, unsent, waiting, reason);
  }
}
