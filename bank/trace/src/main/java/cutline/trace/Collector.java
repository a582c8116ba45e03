package cutline.trace;

import static java.util.Objects.requireNonNull;

import cutline.core.Channel;
import cutline.core.ChannelOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the events of several processes into one log in causal order, and computes their vector
 * clocks. The events of each process must arrive in order. The receipt of a message is held back
 * until the event in which the message was sent has arrived. If the clocks of two processes differ,
 * an event's time is corrected so that it isn't earlier than its cause.
 *
 * <p>The number of events held back is limited. If an event is missing, the log gets a {@link
 * EventDetails.Gap} and continues.
 */
public final class Collector {

  private static final String NOT_SENT = "the log has no send event for ";

  private final ProcessNames processes;
  private final ChannelOrder order;
  private final int limit;
  private final Consumer<Event> sink;
  private final List<Source> sources = new ArrayList<>();
  private final Map<Channel, Unreceived> channels = new HashMap<>();
  private final Deque<Source> ready = new ArrayDeque<>();
  private int held;
  private int unreceived;
  private long seq;

  private static final class Source {
    final int process;
    final Deque<LocalEvent> waiting = new ArrayDeque<>();
    VectorClock clock;
    long at;
    long taken;

    /** The value of {@link #taken} at the last call to {@link #releaseStale}. */
    long takenBefore;

    Source(int process, VectorClock clock) {
      this.process = process;
      this.clock = clock;
    }

    /**
     * Whether the first waiting event was already waiting at the last call to {@link
     * #releaseStale}.
     */
    boolean isStale() {
      return taken - waiting.size() < takenBefore;
    }
  }

  /**
   * The messages sent on one channel but not yet received, in the order in which they were sent.
   */
  private static final class Unreceived {
    final Map<String, Event> sent = new LinkedHashMap<>();

    /** The messages whose send events have arrived, but are held back. */
    final Set<String> held = new HashSet<>();

    /** The last message that was received, which may arrive a second time. */
    @Nullable String received;

    /** Whether some messages sent on this channel are missing from the log. */
    boolean incomplete;

    /** The first message known to have been sent after the missing messages. */
    @Nullable String firstAfterGap;
  }

  /**
   * Holds back at most {@code limit} events, and remembers at most {@code limit} messages that have
   * not been received yet.
   */
  public Collector(ProcessNames processes, ChannelOrder order, int limit, Consumer<Event> sink) {
    this.processes = processes;
    this.order = order;
    this.limit = limit;
    this.sink = sink;
    for (int process = 0; process < processes.size(); process++) {
      sources.add(new Source(process, VectorClock.zero(processes)));
    }
  }

  public void take(LocalEvent event) {
    Source source = source(event.process());
    source.waiting.add(event);
    source.taken++;
    held++;
    ready.add(source);
    lookAhead(event);
    emitReady();
    while (held > limit) {
      releaseOldest("too many events were waiting for the send event of ");
    }
  }

  /**
   * Learns from an event which send events are missing, even if the event itself must wait.
   * Otherwise, two processes could hold each other back: A waits for a send event that B lost in a
   * crash, and B's next send event, which reveals the loss, waits for an event of A.
   */
  private void lookAhead(LocalEvent event) {
    switch (event.details()) {
      case EventDetails.Outgoing outgoing -> {
        Unreceived messages = unreceived(event.process(), outgoing.to());
        messages.held.add(outgoing.message());
        if (messages.incomplete && messages.firstAfterGap == null) {
          messages.firstAfterGap = outgoing.message();
          ready.add(source(outgoing.to()));
        }
      }
      // Messages that the process sent just before this event may be missing from the log.
      case EventDetails.Gap _, EventDetails.Restart _, EventDetails.Restore _ -> {
        for (String peer : processes.names()) {
          markIncomplete(unreceived(event.process(), peer));
        }
      }
      default -> {}
    }
  }

  /**
   * Releases the events that were already held back at the previous call. In the log, a {@link
   * EventDetails.Gap} takes the place of each missing send event. If you call {@code releaseStale}
   * at regular intervals, no event is held back for more than two intervals.
   */
  public void releaseStale() {
    Source oldest = oldest(Source::isStale);
    while (oldest != null) {
      release(oldest, NOT_SENT);
      oldest = oldest(Source::isStale);
    }
    sources.forEach(source -> source.takenBefore = source.taken);
  }

  /** Releases all events that are still held back. Call {@code finish} after the last event. */
  public void finish() {
    while (held > 0) {
      releaseOldest(NOT_SENT);
    }
  }

  private Source source(String process) {
    int number = processes.number(process);
    if (number < 0) {
      throw new IllegalArgumentException("there is no process " + process);
    }
    return sources.get(number);
  }

  private void emitReady() {
    for (Source source = ready.poll(); source != null; source = ready.poll()) {
      for (LocalEvent next = source.waiting.peek(); next != null; next = source.waiting.peek()) {
        EventDetails.Cause cause = next.details().cause();
        if (cause != null) {
          Unreceived messages = unreceived(cause.from(), next.process());
          Event sent = messages.sent.get(cause.message());
          if (sent != null) {
            source.clock = source.clock.merge(sent.clock());
            source.at = Math.max(source.at, sent.at());
            if (next.details() instanceof EventDetails.Incoming) {
              messages.sent.remove(cause.message());
              messages.received = cause.message();
              unreceived--;
            }
            if (order == ChannelOrder.FIFO && cause.message().equals(messages.firstAfterGap)) {
              messages.firstAfterGap = null;
            }
          } else if (isMissing(cause, messages)) {
            gap(source, next, cause, NOT_SENT);
          } else if (!cause.message().equals(messages.received)) {
            break;
          }
        }
        emitNext(source);
      }
    }
  }

  private boolean isMissing(EventDetails.Cause cause, Unreceived messages) {
    String afterGap = messages.firstAfterGap;
    return afterGap != null
        && !messages.held.contains(cause.message())
        && (order == ChannelOrder.FIFO || MessageNumber.isBefore(cause.message(), afterGap));
  }

  private void emitNext(Source source) {
    LocalEvent event = source.waiting.remove();
    held--;
    Event emitted = emit(source, event.at(), event.details());
    if (event.details() instanceof EventDetails.Outgoing outgoing) {
      sent(emitted, outgoing);
    }
  }

  private void sent(Event event, EventDetails.Outgoing outgoing) {
    Source receiver = source(outgoing.to());
    Unreceived messages = unreceived(event.process(), outgoing.to());
    messages.held.remove(outgoing.message());
    if (messages.sent.put(outgoing.message(), event) == null) {
      unreceived++;
    }
    if (unreceived > limit) {
      forgetOldest(messages);
    }
    ready.add(receiver);
  }

  private void forgetOldest(Unreceived messages) {
    String oldest = messages.sent.keySet().iterator().next();
    messages.sent.remove(oldest);
    unreceived--;
    markIncomplete(messages);
  }

  private static void markIncomplete(Unreceived messages) {
    messages.incomplete = true;
    messages.firstAfterGap = null;
  }

  private void releaseOldest(String reason) {
    release(requireNonNull(oldest(_ -> true)), reason);
  }

  private @Nullable Source oldest(Predicate<Source> among) {
    return sources.stream()
        .filter(source -> !source.waiting.isEmpty() && among.test(source))
        .min(Comparator.comparingLong(source -> source.waiting.element().at()))
        .orElse(null);
  }

  private void release(Source source, String reason) {
    LocalEvent event = source.waiting.element();
    EventDetails.Cause cause = event.details().cause();
    if (cause != null) {
      gap(source, event, cause, reason);
    }
    emitNext(source);
    ready.add(source);
    emitReady();
  }

  private void gap(Source source, LocalEvent event, EventDetails.Cause cause, String reason) {
    String message =
        "%s on %s".formatted(cause.message(), new Channel(cause.from(), event.process()));
    emit(source, event.at(), new EventDetails.Gap(reason + message, null, cause.from()));
  }

  private Event emit(Source source, long at, EventDetails details) {
    source.clock = source.clock.next(source.process);
    source.at = Math.max(source.at, at);
    String process = processes.names().get(source.process);
    Event event = new Event(++seq, source.at, process, source.clock, details);
    sink.accept(event);
    return event;
  }

  private Unreceived unreceived(String from, String to) {
    return channels.computeIfAbsent(new Channel(from, to), _ -> new Unreceived());
  }
}
