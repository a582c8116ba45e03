package cutline.services;

import cutline.services.Outbox.Content;
import cutline.services.Received.Position;
import cutline.services.ServiceRow.RelayRight;
import cutline.services.TopicLog.Entry;
import cutline.services.Transactions.Work;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The messages that were lost because a database has lost its newest commits. For example, this
 * happens in a failover to a standby server with asynchronous replication. Such a service stops as
 * soon as it notices the loss, until somebody accepts it.
 */
public final class Losses {

  /** What a loss means for a message. */
  public enum Kind {
    /**
     * The receiver has handled the message or soon will, but the sender no longer knows that it
     * sent it.
     */
    FORGOTTEN,
    /** The receiver no longer knows that it handled the message, which can't be sent again. */
    GONE,
    /**
     * The sender will send the message again, but the receiver may have handled it already. Kafka
     * no longer has the messages that would prove it.
     */
    REPEATED
  }

  /**
   * A message that a loss affects.
   *
   * @param sha256 the hash of its payload, in hexadecimal
   */
  public record AffectedMessage(Instant sentAt, String type, @Nullable String key, String sha256) {
    private static AffectedMessage of(Content content) {
      Instant sentAt = Instant.EPOCH.plus(content.sentAt(), ChronoUnit.MICROS);
      return new AffectedMessage(sentAt, content.type(), content.key(), content.sha256());
    }
  }

  /**
   * What one service has lost of the messages to another one.
   *
   * @param count the number of affected messages
   * @param messages those of the affected messages that are still known, oldest first
   */
  public record Loss(
      String sender, String receiver, Kind kind, long count, List<AffectedMessage> messages) {

    private Loss and(Loss other) {
      List<AffectedMessage> all = new ArrayList<>(messages);
      all.addAll(other.messages);
      all.sort(Comparator.comparing(AffectedMessage::sentAt));
      return new Loss(sender, receiver, kind, count + other.count, List.copyOf(all));
    }
  }

  /** The messages that a receiver will skip: those above {@code after}, up to {@code last}. */
  private record Gap(String receiver, ChannelName origin, long after, Position last) {

    /** Locks the channel, and throws if the receiver has handled some of the messages after all. */
    private long lock(Connection connection) throws SQLException {
      long handled = Received.lock(connection, origin);
      if (handled != after && handled < last.number()) {
        throw new IllegalStateException(
            "%s has handled some of the messages listed as lost:".formatted(receiver)
                + " wait until it has caught up, and run the command again");
      }
      return handled;
    }

    private int skip(Connection connection) throws SQLException {
      lock(connection);
      return Received.skipTo(connection, origin, last);
    }
  }

  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration CATCH_UP_INTERVAL = Duration.ofSeconds(1);

  private final Broker broker;
  private final List<Gap> gaps = new ArrayList<>();
  private final SortedMap<String, Database> databases = new TreeMap<>();
  private final SortedMap<String, Loss> losses = new TreeMap<>();

  /** What {@link #accept} has to do in each service's database. */
  private final Map<String, List<Work<?>>> repairs = new HashMap<>();

  /** The {@link ServiceRow#SERVER} of each database before the comparison. */
  private final Map<String, String> servers = new HashMap<>();

  /** The outgoing channels of each service. */
  private final Map<String, Map<ChannelName, Sent.Position>> sent = new HashMap<>();

  private final long epoch;

  private Losses(Map<String, ?> kafka, Map<String, DataSource> sources) throws Exception {
    broker = Broker.patient(kafka);
    sources.forEach((service, source) -> databases.put(service, new Database(source)));
    List<ServiceRow.State> states = ServiceSnapshots.states(databases);
    epoch = states.getFirst().epoch();
    OwnCluster.require(databases, broker);
    ServiceSnapshots.requireNotReplaced(states, broker);
    for (ServiceRow.State state : states) {
      if (state.isActive() && !OwnCluster.hasControlTopic(state, broker)) {
        throw new IllegalStateException(
            state.name()
                + ": "
                + StandIn.OTHER_KAFKA
                + ". If the control topic has just been deleted, try again");
      }
    }
  }

  /**
   * Compares what all services have sent and received. The services may be running. If Kafka has
   * lost the control topic, this method creates it again.
   *
   * @param databases each service's database. The user needs the privileges of a service
   * @throws IllegalStateException if a service is missing, if a database belongs to another
   *     service, has never been used, is a copy or has been replaced, or if a service must first
   *     start or catch up, because it has not received all messages yet
   */
  public static Losses find(Map<String, ?> kafka, Map<String, DataSource> databases)
      throws Exception {
    Losses found = between(kafka, databases);
    Set<String> missing = found.broker.services(found.epoch);
    missing.removeAll(databases.keySet());
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "to find all losses, the configuration must also include these services: "
              + String.join(", ", missing));
    }
    return found;
  }

  /** Like {@link #find}, but ignores all other services. */
  static Losses between(Map<String, ?> kafka, Map<String, DataSource> databases) throws Exception {
    Losses found = new Losses(kafka, databases);
    found.requireOwners();
    found.compare();
    return found;
  }

  private Database database(String service) {
    return Objects.requireNonNull(databases.get(service));
  }

  /** A database's address may also lead to an old primary, whose answers would hide losses. */
  private <T> T read(String service, Work<T> query) throws Exception {
    return database(service)
        .transaction(connection -> {
          requireCompared(connection, service);
          return query.in(connection);
        });
  }

  private void compare() throws Exception {
    // The services may be running, so read what the senders have deleted before reading what the
    // receivers have handled. Otherwise, a receiver could seem to lack a message.
    for (String sender : databases.keySet()) {
      sent.put(sender, read(sender, Sent::all));
    }
    Map<String, Map<ChannelName, Position>> handled = new HashMap<>(); // By sender.
    try (TopicLog log = new TopicLog(broker, epoch)) {
      for (String receiver : databases.keySet()) {
        lastMessages(receiver, log)
            .forEach((origin, last) ->
                handled
                    .computeIfAbsent(origin.peer(), sender -> new TreeMap<>())
                    .put(new ChannelName(receiver, origin.partition()), last));
      }
      for (String sender : databases.keySet()) {
        compare(sender, handled.getOrDefault(sender, Map.of()), log);
      }
    }
  }

  /** Waits until it is certain which of the messages in its topic a service will handle. */
  private Map<ChannelName, Position> lastMessages(String service, TopicLog log) throws Exception {
    long until = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
    do {
      Map<Integer, Long> next = read(service, TopicPositions::read);
      Map<ChannelName, Position> handled = read(service, Received::positions);
      TopicLog.Forecast forecast = log.forecast(service, handled, next);
      if (!read(service, ServiceRow::state).hasJoined()
          || !mayHideLoss(service, handled, forecast)) {
        return forecast.last();
      }
      Thread.sleep(CATCH_UP_INTERVAL);
    } while (System.nanoTime() - until < 0);
    throw new IllegalStateException(
        service
            + " has a backlog that may contain lost messages: let it run until it has caught up, and run the command again");
  }

  /**
   * An uncertain channel doesn't matter if its sender can send all of its unhandled messages again.
   */
  private boolean mayHideLoss(
      String receiver, Map<ChannelName, Position> handled, TopicLog.Forecast forecast)
      throws Exception {
    for (ChannelName origin : forecast.uncertain()) {
      String sender = origin.peer();
      ChannelName channel = new ChannelName(receiver, origin.partition());
      var last = Map.of(channel, forecast.last().getOrDefault(origin, Position.NONE));
      if (deleted(sender, channel) > handled.getOrDefault(origin, Position.NONE).number()
          || (databases.containsKey(sender)
              && !read(sender, own -> Forgotten.unknown(own, last)).isEmpty())) {
        return true;
      }
    }
    return false;
  }

  private long deleted(String sender, ChannelName channel) {
    return sent.getOrDefault(sender, Map.of()).getOrDefault(channel, Sent.Position.NONE).deleted();
  }

  /**
   * An old primary or a copy doesn't know the service's newest messages, although they aren't lost.
   */
  private void requireOwners() throws Exception {
    String topic = broker.createControl(epoch); // Stopped services don't replace a lost topic.
    try (ControlTopic control = new ControlTopic(broker, epoch)) {
      for (String service : databases.keySet()) {
        ServiceRow.Identity identity = database(service).transaction(ServiceRow::identity);
        servers.putIfAbsent(service, identity.server());
        RelayRight none = new RelayRight(database(service), "none");
        new Membership(service, none, control, identity).requireOwner(topic);
      }
    }
  }

  private void compare(String sender, Map<ChannelName, Position> handled, TopicLog log)
      throws Exception {
    for (Map.Entry<ChannelName, Sent.Position> each :
        sent.getOrDefault(sender, Map.of()).entrySet()) {
      long last = handled.getOrDefault(each.getKey(), Position.NONE).number();
      if (each.getValue().deleted() > last && databases.containsKey(each.getKey().peer())) {
        addGone(sender, each.getKey(), each.getValue());
      }
    }
    Map<ChannelName, Position> unknown =
        read(sender, connection -> Forgotten.unknown(connection, handled));
    for (Map.Entry<ChannelName, Position> each : unknown.entrySet()) {
      requireReceived(sender, each.getKey(), each.getValue());
      long deleted = deleted(sender, each.getKey());
      List<Entry> entries = log.handled(sender, each.getKey(), each.getValue(), deleted);
      addForgotten(sender, new Forgotten(each.getKey(), each.getValue(), entries));
    }
  }

  /**
   * Refuses to continue a channel after a message that a service will receive only when somebody
   * starts it. Until then, no backup would be consistent, and only Kafka would have the message.
   */
  private void requireReceived(String sender, ChannelName channel, Position last) throws Exception {
    String receiver = channel.peer();
    ChannelName origin = new ChannelName(sender, channel.partition());
    ServiceRow.State state = read(receiver, ServiceRow::state);
    Position handled = read(receiver, Received::positions).get(origin);
    if (!state.isActive() && state.stopped() == null && !last.equals(handled)) {
      throw new IllegalStateException(
          "%s has not received all messages from %s yet: start %s first"
              .formatted(receiver, sender, receiver));
    }
  }

  private List<Work<?>> repairsOf(String service) {
    return repairs.computeIfAbsent(service, none -> new ArrayList<>());
  }

  private void addGone(String sender, ChannelName channel, Sent.Position sent) throws Exception {
    long deleted = sent.deleted();
    List<Outbox.Row> next =
        read(sender, connection -> Outbox.numbered(connection, channel, deleted, deleted + 1));
    long checksum = next.isEmpty() ? sent.checksum() : next.getFirst().previous();
    ChannelName origin = new ChannelName(sender, channel.partition());

    // The repair also skips any unread messages before the gap.
    long last = read(channel.peer(), connection -> Received.last(connection, origin));
    Gap gap = new Gap(channel.peer(), origin, last, new Position(deleted, checksum));
    gaps.add(gap);
    repairsOf(channel.peer()).add(gap::skip);
    add(sender, channel, Kind.GONE, deleted - last, List.of());
  }

  private void addForgotten(String sender, Forgotten found) throws Exception {
    repairsOf(sender).add(found::accept);
    Forgotten.Result result = read(sender, found::compare);
    long lost = result.lost().size() + result.expired();
    add(sender, found.channel(), Kind.FORGOTTEN, lost, result.lost());
    add(sender, found.channel(), Kind.REPEATED, result.repeated().size(), result.repeated());
  }

  private void add(
      String sender, ChannelName channel, Kind kind, long count, List<Content> contents) {
    List<AffectedMessage> messages = contents.stream().map(AffectedMessage::of).toList();
    if (count > 0) {
      losses.merge(
          "%s %s %s".formatted(sender, channel.peer(), kind),
          new Loss(sender, channel.peer(), kind, count, messages),
          Loss::and);
    }
  }

  /** Returns the losses, by sender and receiver; an empty list if nothing was lost. */
  public List<Loss> list() {
    return List.copyOf(losses.values());
  }

  /**
   * Accepts the losses, and lets all services continue. The services need not be restarted.
   * Channels that have continued since {@link #find} are left alone.
   *
   * @throws IllegalStateException if a receiver has since handled some of the messages listed as
   *     {@link Kind#GONE}, or if a database has been restarted, replaced or restored. Nothing has
   *     been accepted, so call {@link #find} again
   * @throws SQLException if a database fails. Some of the losses may have been accepted
   */
  public void accept() throws Exception {
    requireCompared(); // If possible, fail before anything is changed.
    requireOwners();
    requireCompared(); // Checking the owners may have taken many seconds.
    long newest = newestSnapshot();
    for (Gap gap : gaps) {
      withLocks(gap.receiver(), gap::lock);
    }
    try {
      for (String service : databases.keySet()) {
        withLocks(service, connection -> repair(connection, service, newest));
      }
    } catch (IllegalStateException e) { // It's too late to promise that nothing has changed.
      throw new SQLException(e.getMessage(), e);
    }
  }

  /** An earlier command may be frozen, and the service's role can't end its session. */
  private void withLocks(String service, Work<?> work) throws Exception {
    try {
      database(service).transaction(work);
    } catch (SQLException e) {
      if (!Errors.LOCK_TIMEOUT.equals(e.getSQLState())) {
        throw e;
      }
      FrozenSessions.endAfter(e, database(service), line -> Log.warn(service + ": " + line));
      database(service).transaction(work);
    }
  }

  private long repair(Connection connection, String service, long newest) throws Exception {
    ServiceRow.State state = requireCompared(connection, service);
    if (!repairsOf(service).isEmpty() || state.stopped() != null) {
      // This locks the row, so the relay can't number any messages until the commit.
      ServiceRow.resume(connection, newest);
    }
    for (Work<?> repair : repairsOf(service)) {
      repair.in(connection);
    }
    return newest;
  }

  private void requireCompared() throws Exception {
    for (String service : databases.keySet()) {
      database(service).transaction(connection -> requireCompared(connection, service));
    }
  }

  /** In any other database, the repairs could hide losses that were never listed. */
  private ServiceRow.State requireCompared(Connection connection, String service)
      throws SQLException {
    ServiceRow.State state = ServiceRow.state(connection);
    if (state.epoch() != epoch
        || !ServiceRow.identity(connection).server().equals(servers.get(service))) {
      throw new IllegalStateException(
          "the database of %s was restarted, replaced or restored while the command was running: run the command again"
              .formatted(service));
    }
    return state;
  }

  /** Returns the newest number that any service has announced or will announce. */
  private long newestSnapshot() throws Exception {
    long announced = ServiceSnapshots.announced(ServiceSnapshots.states(databases));
    try (ControlTopic control = new ControlTopic(broker, epoch)) {
      return control.find(announced, control.end(), ControlTopic.Entry::requiresCut).stream()
          .mapToLong(ControlTopic.Entry::number)
          .max()
          .orElse(announced);
    }
  }
}
