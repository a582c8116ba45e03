package cutline.services;

import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The health of a service.
 *
 * @param unconfirmed number of sent messages that their receivers have not confirmed yet
 * @param oldest how long the oldest unconfirmed message has been waiting; zero if there is none
 * @param setAside number of messages set aside because they, or earlier messages with the same key,
 *     could not be handled
 * @param lastBackup when the last complete backup of all services finished, by Kafka's clock;
 *     {@code null} if there is none. A backup that was taken while this service was stopped may not
 *     count
 * @param stopped why this service no longer sends or receives messages; {@code null} if it still
 *     does
 * @param blocked why this instance can't handle messages, or why no instance is sending messages;
 *     {@code null} if nothing is blocked
 */
public record Status(
    long unconfirmed,
    Duration oldest,
    long setAside,
    @Nullable Instant lastBackup,
    @Nullable String stopped,
    @Nullable String blocked) {

  /** Counting more messages would take too long. */
  private static final int MAX_UNNUMBERED = 10_000;

  private static final String NO_RELAY =
      "no instance is sending this service's messages: it may be starting, checking whether its database is a copy, unable to reach Kafka, or waiting for a lock, a connection, a synchronous standby or a slow database (see the log)";

  private static final String QUERY =
      Database.BY_INDEX
          + "; "
          + ServiceRow.State.and(
              """
              (SELECT coalesce(sum(number - deleted), 0) FROM cutline.sent)
                + (SELECT count(*) FROM (SELECT FROM cutline.outbox WHERE number IS NULL LIMIT ?) o) AS unconfirmed,
              (SELECT extract(epoch FROM clock_timestamp() - at) * 1000 FROM cutline.outbox ORDER BY id LIMIT 1) AS age,
              (SELECT count(*) FROM cutline.set_aside) AS set_aside, backed_up\
              """);

  static Status of(Database database, @Nullable String blocked) throws Exception {
    Sql.Row<Status> status =
        row -> {
          ServiceRow.State state = ServiceRow.State.of(row);
          Timestamp backedUp = row.getTimestamp("backed_up");
          return new Status(
              row.getLong("unconfirmed"),
              Duration.ofMillis(row.getLong("age")),
              row.getLong("set_aside"),
              backedUp == null ? null : backedUp.toInstant(),
              state.stopped(),
              blocked == null && state.stopped() == null && !state.isActive() ? NO_RELAY : blocked);
        };
    return database.atOnce(status, QUERY, MAX_UNNUMBERED).getFirst();
  }
}
