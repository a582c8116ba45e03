package cutline.bank.controller;

import cutline.bank.protocol.BankReplies;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A controller's connections to the members of a bank. Each new connection repeats the unanswered
 * requests, which is safe because all requests are idempotent. Not thread-safe.
 */
final class MemberConnections implements AutoCloseable {

  /** Handles a reply and returns whether the reply answers the pending request. */
  @FunctionalInterface
  interface ReplyHandler {
    boolean handle(String branch, Reply reply) throws MalformedException;
  }

  /**
   * An action to repeat until all branches have answered. It receives the names of the branches
   * that have not answered yet.
   */
  record PeriodicAction(Duration every, Consumer<List<String>> action) {
    static final PeriodicAction NONE = new PeriodicAction(Duration.ofDays(1), _ -> {});
  }

  private static final long REDIAL_DELAY = Duration.ofMillis(100).toNanos();

  /** When this many events are waiting to be handled, connections stop reading. */
  private static final int MAX_EVENTS = 100_000;

  private final Map<String, Link> links = new LinkedHashMap<>();
  private final Transport transport;
  private final Ticker ticker;

  private final BlockingQueue<Consumer<ReplyHandler>> events =
      new LinkedBlockingQueue<>(MAX_EVENTS);

  private volatile boolean hasEnded;

  MemberConnections(List<String> branches, Transport transport, Ticker ticker) {
    this.transport = transport;
    this.ticker = ticker;
    branches.forEach(branch -> links.put(branch, new Link(branch)));
  }

  List<String> ask(List<String> branches, Request request, ReplyHandler handler, Duration maxWait)
      throws InterruptedException {
    long deadline = ticker.nanos() + maxWait.toNanos();
    return ask(branches, _ -> request, handler, () -> deadline, PeriodicAction.NONE);
  }

  /**
   * Returns the branches that have not answered by the deadline. {@code deadline} returns a time as
   * measured by the {@code Ticker}, and is called repeatedly because the deadline may change.
   */
  List<String> ask(
      List<String> branches,
      Function<String, Request> requests,
      ReplyHandler handler,
      LongSupplier deadline,
      PeriodicAction periodic)
      throws InterruptedException {
    request(branches, requests);
    List<String> missing = await(handler, deadline, periodic);
    forgetRequests();
    return missing;
  }

  /** Stops repeating the unanswered requests. */
  void forgetRequests() {
    links.values().forEach(link -> link.unanswered = null);
  }

  void request(List<String> branches, Function<String, Request> requests) {
    for (Link link : links.values()) {
      if (branches.contains(link.name)) {
        link.unanswered = requests.apply(link.name);
        link.tell(link.unanswered);
      }
    }
  }

  List<String> await(ReplyHandler handler, LongSupplier deadline, PeriodicAction periodic)
      throws InterruptedException {
    long now = ticker.nanos();
    long periodicAt = now + periodic.every().toNanos();
    while (!unanswered().isEmpty() && now < deadline.getAsLong()) {
      handleNext(handler, Math.min(deadline.getAsLong(), periodicAt));
      now = ticker.nanos();
      if (now >= periodicAt) {
        periodic.action().accept(unanswered());
        periodicAt = now + periodic.every().toNanos();
      }
    }
    return unanswered();
  }

  void tell(Request request) {
    links.values().forEach(link -> link.tell(request));
  }

  String failure(String branch) {
    Link link = links.get(branch);
    return link == null || link.failure == null ? "" : link.failure.reason();
  }

  boolean isAbsent(String branch) {
    Link link = links.get(branch);
    return link != null
        && link.connection == null
        && link.failure != null
        && link.failure.isAbsent();
  }

  List<String> unreachable() {
    return links.keySet().stream().filter(branch -> !failure(branch).isEmpty()).toList();
  }

  String describe(String what, String branch) {
    String failure = failure(branch);
    return what + branch + (failure.isEmpty() ? "" : " (" + failure + ")");
  }

  /**
   * Waits until the {@link Ticker} reaches {@code until}. Meanwhile, keeps connections open and
   * passes late replies to {@code late}.
   */
  void pause(long until, ReplyHandler late) throws InterruptedException {
    while (ticker.nanos() < until) {
      handleNext(late, until);
    }
  }

  List<String> unanswered() {
    return links.values().stream()
        .filter(link -> link.unanswered != null)
        .map(link -> link.name)
        .toList();
  }

  private void handleNext(ReplyHandler handler, long until) throws InterruptedException {
    long wake = until;
    for (Link link : links.values()) {
      if (!link.dialed && link.dialAt <= ticker.nanos()) {
        link.dialed = true;
        transport.dial(link.name, link);
      }
      wake = link.dialed ? wake : Math.min(wake, link.dialAt);
    }
    Consumer<ReplyHandler> event =
        events.poll(Math.max(0, wake - ticker.nanos()), TimeUnit.NANOSECONDS);
    if (event != null) {
      event.accept(handler);
    }
  }

  @Override
  public void close() {
    hasEnded = true;
    links.values().forEach(Link::close);
    for (Consumer<ReplyHandler> event = events.poll(); event != null; event = events.poll()) {
      event.accept((_, _) -> false);
    }
  }

  private final class Link implements Transport.Dialer, Transport.Receiver {

    private final String name;
    private @Nullable Connection connection;
    private @Nullable Request unanswered;
    private @Nullable DialFailure failure;
    private boolean dialed;
    private long dialAt;

    Link(String name) {
      this.name = name;
    }

    void tell(Request request) {
      if (connection != null) {
        connection.send(List.of(ControlConnection.frame(request.toByteArray())));
      }
    }

    void close() {
      if (connection != null) {
        connection.close();
      }
    }

    private void begin(Connection made) {
      connection = made;
      if (hasEnded) {
        made.close();
      } else if (unanswered != null) {
        tell(unanswered);
      }
    }

    private void handle(Reply reply, ReplyHandler handler) {
      try {
        boolean answered = handler.handle(name, reply);
        failure = null;
        unanswered = answered ? null : unanswered;
      } catch (MalformedException e) {
        close();
      }
    }

    private void lost(DialFailure reason) {
      failure = reason;
      connection = null;
      dialed = false;
      dialAt = ticker.nanos() + REDIAL_DELAY;
    }

    // The transport's threads call the following methods.

    private void enqueue(Consumer<ReplyHandler> event) {
      try {
        events.put(event);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public Transport.Receiver connected(Connection made) {
      enqueue(_ -> begin(made));
      if (hasEnded) {
        made.close();
      }
      return this;
    }

    @Override
    public void failed(DialFailure failure) {
      enqueue(_ -> lost(failure));
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      Reply reply = BankReplies.parse(ControlConnection.message(frame));
      enqueue(handler -> handle(reply, handler));
    }

    @Override
    public void closed() {
      enqueue(_ -> lost(DialFailure.of("the connection has ended")));
    }
  }
}
