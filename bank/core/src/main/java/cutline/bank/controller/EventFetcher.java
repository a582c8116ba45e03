package cutline.bank.controller;

import cutline.bank.config.BankAddress;
import cutline.bank.protocol.BankCodec;
import cutline.bank.protocol.BankReplies;
import cutline.bank.wire.Events;
import cutline.bank.wire.ObservationStart;
import cutline.bank.wire.Observe;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Ticker;
import cutline.trace.EventLogException;
import cutline.trace.LocalEvent;
import cutline.trace.LocalLogReader;
import cutline.trace.LogHeader;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the events of one member of a bank. If too many events are waiting to be fetched, the
 * member drops them, and the observation starts over. Not thread-safe.
 */
public final class EventFetcher implements AutoCloseable {

  private static final Request OBSERVE =
      Request.newBuilder().setObserve(Observe.getDefaultInstance()).build();

  /**
   * Receives a member's events. Event times are in microseconds since 1970, according to the
   * member's clock.
   */
  public interface Sink {

    /**
     * Called when an observation starts, or starts over because the member dropped events. {@code
     * restored} is the snapshot to which the bank was last restored, or {@code null} if the bank
     * has never been restored.
     */
    void started(long balance, long epoch, @Nullable SnapshotId restored);

    /** Called each time the member answers, before the member's new events are passed on. */
    void resumed();

    void event(LocalEvent event);

    void unreachable(String reason);

    void refused(String reason);
  }

  private final LogHeader header;
  private final String member;
  private final BankCodec codec;
  private final MemberConnections connections;
  private final Ticker ticker;
  private final Sink sink;

  private @Nullable LocalLogReader log;

  private boolean more;

  public EventFetcher(
      BankAddress bank, String member, Transport transport, Ticker ticker, Sink sink) {
    this.header = bank.logHeader();
    this.member = member;
    this.codec = new BankCodec(bank.total());
    this.connections = new MemberConnections(List.of(member), transport, ticker);
    this.ticker = ticker;
    this.sink = sink;
  }

  /**
   * Fetches the member's new events, and returns whether the member has more. If the member does
   * not answer in time, the next call waits for the same answer, because the member sends each
   * event only once.
   */
  public boolean fetch(Duration maxWait) throws InterruptedException {
    long deadline = ticker.nanos() + maxWait.toNanos();
    more = false;
    if (connections.unanswered().isEmpty()) {
      connections.request(List.of(member), _ -> OBSERVE);
    }
    if (!connections
        .await(this::answer, () -> deadline, MemberConnections.PeriodicAction.NONE)
        .isEmpty()) {
      sink.unreachable(connections.describe("no answer from ", member));
    }
    return more;
  }

  private boolean answer(String from, Reply reply) throws MalformedException {
    more = handle(reply);
    return true;
  }

  boolean handle(Reply reply) throws MalformedException {
    if (reply.hasRefused()) {
      sink.refused(Untrusted.line(reply.getRefused().getReason()));
      return false;
    }
    if (!reply.hasEvents()) {
      throw new MalformedException("a reply to a different request");
    }
    Events events = reply.getEvents();
    if (events.hasStart() && !begin(events.getStart())) {
      return false;
    }
    if (log != null) {
      sink.resumed();
      for (String line : events.getLinesList()) {
        read(log, line).forEach(sink::event);
      }
    }
    return events.getMore();
  }

  private boolean begin(ObservationStart start) throws MalformedException {
    if (!start.getBank().equals(header.bank())) {
      log = null;
      sink.refused(member + " is part of another bank");
      return false;
    }
    String text = start.getRestored();
    SnapshotId restored = text.isEmpty() ? null : BankReplies.snapshotId(text);
    if (restored != null && header.processes().number(restored.initiator()) < 0) {
      throw new MalformedException(
          "a snapshot whose initiator is not a member: " + Untrusted.line(text));
    }
    long balance = codec.state(start.getBalance()).balance();
    sink.started(balance, start.getEpoch(), restored);
    log = new LocalLogReader(member, header);
    return true;
  }

  private List<LocalEvent> read(LocalLogReader from, String line) throws MalformedException {
    List<LocalEvent> read;
    try {
      read = from.line("the log of " + member + ": ", line);
    } catch (EventLogException e) {
      throw new MalformedException(String.valueOf(e.getMessage()), e);
    }
    for (LocalEvent each : read) {
      if (each.details().change() != 0) {
        codec.requireAmount(Math.abs(each.details().change()));
      }
      Long balance = each.details().balance();
      if (balance != null) {
        codec.state(balance);
      }
    }
    return read;
  }

  public void pause(Duration time) throws InterruptedException {
    connections.pause(ticker.nanos() + time.toNanos(), this::answer);
  }

  @Override
  public void close() {
    connections.close();
  }
}
