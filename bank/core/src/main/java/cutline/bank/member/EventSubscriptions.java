package cutline.bank.member;

import com.google.protobuf.CodedOutputStream;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.protocol.BankReplies;
import cutline.bank.wire.Events;
import cutline.bank.wire.ObservationStart;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.network.Identity;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.node.NodeAccess;
import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The control connections that observe this member, as the web page does. They fetch the events, so
 * the member never waits for them. Events are collected only while there is an observer.
 */
public final class EventSubscriptions {

  public static final int MAX_SUBSCRIPTIONS = 4;
  static final int MAX_PER_IDENTITY = 2;

  private final MemberNode node;
  private final InstantSource clock;
  private final Map<ControlConnection, Subscription> subscriptions = new ConcurrentHashMap<>();

  EventSubscriptions(MemberNode node, InstantSource clock) {
    this.node = node;
    this.clock = clock;
  }

  void fetch(ControlConnection connection) throws MalformedException {
    Subscription subscription = subscribe(connection);
    if (subscription == null) {
      String reason =
          "%d connections are already observing %s (the maximum)"
              .formatted(subscriptions.size(), node.name());
      BankReplies.send(connection, BankReplies.refused(Refused.Code.BUSY, reason, ""));
    } else if (subscription.isStarted()) {
      BankReplies.send(connection, subscription.take());
    } else {
      connection.ask(node::post, 0, access -> begin(access, connection, subscription));
    }
  }

  private synchronized @Nullable Subscription subscribe(ControlConnection connection) {
    Subscription subscription = subscriptions.get(connection);
    Identity identity = connection.identity();
    long same =
        subscriptions.keySet().stream()
            .filter(each -> identity != null && identity.equals(each.identity()))
            .count();
    if (subscription == null
        && subscriptions.size() < MAX_SUBSCRIPTIONS
        && same < MAX_PER_IDENTITY) {
      subscription = new Subscription();
      subscriptions.put(connection, subscription);
    }
    return subscription;
  }

  void closed(ControlConnection connection) {
    subscriptions.remove(connection);
  }

  // Only the engine's thread may call the following methods.

  private void begin(
      NodeAccess<BranchState, Transfer> access,
      ControlConnection connection,
      Subscription subscription) {
    ObservationStart start =
        ObservationStart.newBuilder()
            .setBalance(node.application().balance())
            .setBank(node.bank().id())
            .setEpoch(access.epoch())
            .setRestored(access.restored().map(SnapshotId::toString).orElse(""))
            .build();
    subscription.prepare();
    access.observe(event -> event(access, event));
    access.afterCommit(() -> BankReplies.send(connection, subscription.start(start)));
  }

  private void event(
      NodeAccess<BranchState, Transfer> access, ProcessEvent<BranchState, Transfer> event) {
    publish(converter -> converter.next(event));
    if (subscriptions.values().stream().noneMatch(Subscription::isOpen)) {
      access.observe(null);
    }
  }

  void connected(String peer) {
    publish(_ -> new EventDetails.Connect(peer));
  }

  void disconnected(String peer) {
    publish(_ -> new EventDetails.Disconnect(peer));
  }

  private void publish(Function<EventConverter<BranchState, Transfer>, EventDetails> details) {
    if (!subscriptions.isEmpty()) {
      long at = ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
      subscriptions.values().forEach(subscription -> subscription.offer(at, details));
    }
  }

  static final class Subscription {

    static final int MAX_WAITING = 16_384;

    /** When a reply reaches this size, no more events are added, so that it fits into a frame. */
    private static final int MAX_BYTES = 48 * 1024;

    private enum Phase {
      ENDED,
      STARTING,
      STARTED
    }

    /** Log lines, which are formatted only when they are fetched. */
    private final Deque<Supplier<String>> waiting = new ArrayDeque<>();

    private EventConverter<BranchState, Transfer> converter = EventConverter.from(0);
    private Phase phase = Phase.ENDED;

    synchronized void prepare() {
      phase = Phase.STARTING;
      waiting.clear();
    }

    synchronized Reply start(ObservationStart start) {
      phase = Phase.STARTED;
      converter = EventConverter.from(start.getBalance());
      return Reply.newBuilder().setEvents(Events.newBuilder().setStart(start)).build();
    }

    synchronized boolean isOpen() {
      return phase != Phase.ENDED;
    }

    synchronized boolean isStarted() {
      return phase == Phase.STARTED;
    }

    synchronized void offer(
        long at, Function<EventConverter<BranchState, Transfer>, EventDetails> details) {
      if (phase != Phase.STARTED) {
        return;
      }
      if (waiting.size() == MAX_WAITING) {
        phase = Phase.ENDED;
        waiting.clear();
      } else {
        waiting.add(() -> EventJson.line(0, at, details.apply(converter)));
      }
    }

    synchronized Reply take() {
      Events.Builder events = Events.newBuilder();
      int bytes = 0;
      while (!waiting.isEmpty() && bytes < MAX_BYTES) {
        String line = waiting.remove().get();
        events.addLines(line);
        bytes += CodedOutputStream.computeStringSize(Events.LINES_FIELD_NUMBER, line);
      }
      return Reply.newBuilder().setEvents(events.setMore(!waiting.isEmpty())).build();
    }
  }
}
