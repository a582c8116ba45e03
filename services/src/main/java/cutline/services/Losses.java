package cutline.services;

import cutline.services.Outbox.Content;
import cutline.services.Received.Origin;
import cutline.services.Received.Position;
import cutline.services.TopicLog.Entry;
import cutline.services.Transactions.Work;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.jspecify.annotations.Nullable;

/**
 * The messages that were lost because a database has lost its newest commits. For example, this
 * happens in a failover to a standby server with asynchronous replication. Such a service stops as
 * soon as it notices the loss, until somebody accepts it.
 */
public final class Losses {

  /** What a loss means for a message. */
  public enum Kind {
    /** The receiver has handled the message, but the sender no longer knows that it sent it. */
    FORGOTTEN,
    /** The receiver no longer knows that it handled the message, which can't be sent again. */
    GONE,
    /**
     * The sender will send the message again, but the receiver may have handled it already. Kafka
     * no longer has the messages that would prove it.
     */
    REPEATED
  }

  public record AffectedMessage(Instant sentAt, String type, @Nullable String key) {}

  /**
   * What one service has lost of the messages to another one.
   *
   * @param count the number of affected messages
   * @param messages those of the affected messages that are still known, oldest first
   */
  public record Loss(
      String sender, String receiver, Kind kind, long count, List<AffectedMessage> messages) {

    private Loss and(Loss other) {
      return new Loss(
          sender,
          receiver,
          kind,
          count + other.count,
          Stream.concat(messages.stream(), other.messages.stream())
              .sorted(Comparator.comparing(AffectedMessage::sentAt))
              .toList());
    }
  }

  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

  private final Broker broker;
  private final SortedMap<String, Database> databases = new TreeMap<>();
  private final SortedMap<String, Loss> losses = new TreeMap<>();
  private final Map<String, List<Forgotten>> forgotten = new HashMap<>();

  /** For each receiver, the last messages in its channels that it can't get again. */
  private final Map<String, Map<Origin, Position>> gone = new HashMap<>();

  private long epoch;

  private Losses(Broker broker) {
    this.broker = broker;
  }

  /**
   * Compares what all services have sent and received. The services may be running.
   *
   * @param databases each service's database. The user needs the privileges of a service
   * @throws IllegalStateException if a database belongs to another service, has never been used or
   *     has been replaced, or if a service must be started first, because it has not received all
   *     messages yet
   */
  public static Losses find(Map<String, ?> kafka, Map<String, DataSource> databases)
      throws Exception {
    Losses found = new Losses(Broker.patient(kafka));
    databases.forEach((service, source) -> found.databases.put(service, new Database(source)));
    found.compare();
    return found;
  }

  private Database database(String service) {
    return Objects.requireNonNull(databases.get(service));
  }

  private void compare() throws Exception {
    epoch = ServiceSnapshots.states(databases).getFirst().epoch();
    refuseReplaced();
    // The services may be running, so read what the senders have deleted before reading what the
    // receivers have handled. Otherwise, a receiver could seem to lack a message.
    Map<String, Map<ChannelName, Sent.Position>> sent = new HashMap<>();
    for (Map.Entry<String, Database> sender : databases.entrySet()) {
      sent.put(sender.getKey(), sender.getValue().transaction(Sent::all));
    }
    Map<String, Map<ChannelName, Position>> handled = new HashMap<>();
    try (TopicLog log = new TopicLog(broker, epoch)) {
      for (Map.Entry<String, Database> receiver : databases.entrySet()) {
        Map<Integer, Long> next = receiver.getValue().transaction(TopicPositions::read);
        Map<Origin, Position> received = receiver.getValue().transaction(Received::positions);
        addBySender(handled, receiver.getKey(), log.last(receiver.getKey(), received, next));
      }
      for (String sender : databases.keySet()) {
        compare(
            sender,
            Objects.requireNonNull(sent.get(sender)),
            handled.getOrDefault(sender, Map.of()),
            log);
      }
    }
  }

  /** An old primary knows nothing of the new one's messages, although they aren't lost. */
  private void refuseReplaced() throws Exception {
    try (KafkaProducer<String, byte[]> producer = broker.producer();
        ControlTopic control = new ControlTopic(broker, epoch, producer)) {
      for (String service : databases.keySet()) {
        Optional<String> successor =
            new Membership(service, database(service), new RelayRight("none"), control).successor();
        if (successor.isPresent()) {
          throw new IllegalStateException(
              "another database has taken over service %s: connect to %s instead"
                  .formatted(service, successor.get()));
        }
      }
    }
  }

  private void compare(
      String sender,
      Map<ChannelName, Sent.Position> sent,
      Map<ChannelName, Position> handled,
      TopicLog log)
      throws Exception {
    for (Map.Entry<ChannelName, Sent.Position> each : sent.entrySet()) {
      long missing =
          each.getValue().deleted() - handled.getOrDefault(each.getKey(), Position.NONE).number();
      if (missing > 0 && databases.containsKey(each.getKey().receiver())) {
        addGone(sender, each.getKey(), each.getValue(), missing);
      }
    }
    Map<ChannelName, Position> unknown =
        database(sender).transaction(connection -> Forgotten.unknown(connection, handled));
    for (Map.Entry<ChannelName, Position> each : unknown.entrySet()) {
      requireReceived(sender, each.getKey(), each.getValue());
      Sent.Position position = sent.get(each.getKey());
      long deleted = position == null ? 0 : position.deleted();
      List<Entry> entries = log.handled(sender, each.getKey(), each.getValue(), deleted);
      addForgotten(sender, new Forgotten(each.getKey(), each.getValue(), entries));
    }
  }

  /**
   * Refuses to continue a channel after a message that a service will receive only when somebody
   * starts it. Until then, no backup would be consistent, and only Kafka would have the message.
   */
  private void requireReceived(String sender, ChannelName channel, Position last) throws Exception {
    String receiver = channel.receiver();
    Origin origin = new Origin(sender, channel.partition());
    boolean isWaiting =
        database(receiver)
            .transaction(connection -> {
              ServiceRow.State state = ServiceRow.state(connection);
              boolean isRunning = state.hasJoined() && state.isRelayed();
              return !isRunning
                  && ServiceRow.stopped(connection).isEmpty()
                  && !last.equals(Received.positions(connection, List.of(origin)).get(origin));
            });
    if (isWaiting) {
      throw new IllegalStateException(
          "%s has not received all messages from %s yet: start %s first"
              .formatted(receiver, sender, receiver));
    }
  }

  private static void addBySender(
      Map<String, Map<ChannelName, Position>> handled,
      String receiver,
      Map<Origin, Position> received) {
    received.forEach((origin, position) ->
        handled
            .computeIfAbsent(origin.sender(), sender -> new TreeMap<>())
            .put(new ChannelName(receiver, origin.partition()), position));
  }

  private void addGone(String sender, ChannelName channel, Sent.Position sent, long missing)
      throws Exception {
    long deleted = sent.deleted();
    List<Outbox.Row> next =
        database(sender)
            .transaction(connection -> Outbox.numbered(connection, channel, deleted, deleted + 1));
    long sentAt = next.isEmpty() ? sent.sentAt() : next.getFirst().previous();
    gone.computeIfAbsent(channel.receiver(), receiver -> new HashMap<>())
        .put(new Origin(sender, channel.partition()), new Position(deleted, sentAt));
    add(sender, channel, Kind.GONE, missing, List.of());
  }

  private void addForgotten(String sender, Forgotten found) throws Exception {
    forgotten.computeIfAbsent(sender, unknown -> new ArrayList<>()).add(found);
    Forgotten.Result result = database(sender).transaction(found::compare);
    long lost = result.lost().size() + result.expired();
    add(sender, found.channel(), Kind.FORGOTTEN, lost, result.lost());
    add(sender, found.channel(), Kind.REPEATED, result.repeated().size(), result.repeated());
  }

  private void add(
      String sender, ChannelName channel, Kind kind, long count, List<Content> contents) {
    List<AffectedMessage> messages =
        contents.stream()
            .map(content ->
                new AffectedMessage(
                    Instant.EPOCH.plus(content.sentAt(), ChronoUnit.MICROS),
                    content.type(),
                    content.key()))
            .toList();
    if (count > 0) {
      losses.merge(
          "%s %s %s".formatted(sender, channel.receiver(), kind),
          new Loss(sender, channel.receiver(), kind, count, messages),
          Loss::and);
    }
  }

  /** Returns the services that don't know all messages that other services have received. */
  static Set<String> outdated(Map<String, Database> databases) throws Exception {
    Map<String, Map<ChannelName, Position>> handled = new HashMap<>();
    inParallel(databases, service -> Received::positions)
        .forEach((receiver, positions) -> addBySender(handled, receiver, positions));
    Map<String, Map<ChannelName, Position>> unknown =
        inParallel(
            databases,
            sender ->
                connection ->
                    Forgotten.unknown(connection, handled.getOrDefault(sender, Map.of())));
    unknown.values().removeIf(Map::isEmpty);
    return unknown.keySet();
  }

  /** Runs one transaction in each service's database, all at the same time. */
  private static <T> Map<String, T> inParallel(
      Map<String, Database> databases, Function<String, Work<T>> work) throws Exception {
    Map<String, Future<T>> running = new TreeMap<>();
    databases.forEach((service, database) ->
        running.put(service, THREADS.submit(() -> database.transaction(work.apply(service)))));
    Map<String, T> results = new TreeMap<>();
    try {
      for (Map.Entry<String, Future<T>> each : running.entrySet()) {
        results.put(each.getKey(), each.getValue().get());
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
    return results;
  }

  /** Returns the losses, by sender and receiver; an empty list if nothing was lost. */
  public List<Loss> list() {
    return List.copyOf(losses.values());
  }

  /**
   * Accepts the losses, and lets all services continue. The services need not be restarted.
   * Channels that have continued since {@link #find} are left alone.
   */
  public void accept() throws Exception {
    long newest = newestSnapshot();
    for (Map.Entry<String, Database> each : databases.entrySet()) {
      List<Forgotten> sent = forgotten.getOrDefault(each.getKey(), List.of());
      Map<Origin, Position> received = gone.getOrDefault(each.getKey(), Map.of());
      each.getValue()
          .transaction(connection -> {
            if (!sent.isEmpty()
                || !received.isEmpty()
                || ServiceRow.stopped(connection).isPresent()) {
              // This locks the row, so the relay can't number any messages until the commit.
              ServiceRow.resume(connection, newest);
            }
            for (Forgotten channel : sent) {
              channel.accept(connection);
            }
            for (Map.Entry<Origin, Position> channel : received.entrySet()) {
              if (Received.last(connection, channel.getKey()) < channel.getValue().number()) {
                Received.continueAfter(connection, channel.getKey(), channel.getValue());
              }
            }
            return newest;
          });
    }
  }

  /** Returns the newest number that any service has announced or will announce. */
  private long newestSnapshot() throws Exception {
    long announced =
        ServiceSnapshots.states(databases).stream()
            .mapToLong(ServiceRow.State::announced)
            .max()
            .orElse(0);
    try (KafkaProducer<String, byte[]> producer = broker.producer();
        ControlTopic control = new ControlTopic(broker, epoch, producer)) {
      return control
          .find(
              announced,
              control.end(),
              entry ->
                  entry.kind().equals(ControlTopic.SNAPSHOT)
                      || entry.kind().equals(ControlTopic.JOIN))
          .stream()
          .mapToLong(ControlTopic.Entry::number)
          .max()
          .orElse(announced);
    }
  }
}
