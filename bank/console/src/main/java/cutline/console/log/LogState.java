package cutline.console.log;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import cutline.core.Channel;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The global state after one of a log's events. The events are in causal order, so each state is a
 * consistent cut.
 */
@JsonPropertyOrder(alphabetic = true)
public final class LogState {

  /**
   * The maximum number of messages to track in a channel. This is twice the number at which a real
   * channel refuses new transfers, because replies may exceed that number.
   */
  private static final int MAX_IN_CHANNEL = 131_072;

  /**
   * The money in flight in one channel. Each list has one element per message. {@code sent} has the
   * numbers of the events that sent them.
   */
  public record Money(
      String from,
      String to,
      List<Long> amounts,
      List<String> ids,
      List<Long> sentAt,
      List<Long> sent) {}

  public record Marker(
      String from, String to, String snapshot, String id, long sentAt, long sent) {}

  public record Counts(long sent, long received) {}

  private final LogShape shape;
  private final Map<String, @Nullable Long> balances = new LinkedHashMap<>();
  private final Set<String> down = new HashSet<>();
  private final Set<String> unreachable = new HashSet<>();
  private final Map<String, Integer> epochs = new HashMap<>();
  private final Map<Channel, LinkedHashMap<String, InFlightMessage>> channels = new TreeMap<>();
  private final Uncertainty uncertainty;
  private long seq;
  private long at;
  private long restoredAt;
  private long sent;
  private long received;
  private int messagesInFlight;

  public LogState(LogShape shape) {
    this.shape = shape;
    this.uncertainty = new Uncertainty(shape.header().order());
    for (String process : shape.processes().names()) {
      balances.put(process, shape.opening().get(process));
      epochs.put(process, 0);
    }
  }

  private LogState(LogState other) {
    shape = other.shape;
    uncertainty = other.uncertainty.copy();
    balances.putAll(other.balances);
    down.addAll(other.down);
    unreachable.addAll(other.unreachable);
    epochs.putAll(other.epochs);
    other.channels.forEach((channel, messages) -> {
      if (!messages.isEmpty()) {
        channels.put(channel, new LinkedHashMap<>(messages));
      }
    });
    seq = other.seq;
    at = other.at;
    restoredAt = other.restoredAt;
    sent = other.sent;
    received = other.received;
    messagesInFlight = other.messagesInFlight;
  }

  LogState copy() {
    return new LogState(this);
  }

  /** Applies an event. Returns what the event itself doesn't say, or {@code null} if nothing. */
  ShownEvent.@Nullable Correction apply(Event event) {
    String wasUncertain = uncertain();
    List<String> arrived = new ArrayList<>();
    seq = event.seq();
    at = Math.max(at, event.at());
    String process = event.process();
    if (!(event.details() instanceof EventDetails.Restore)) {
      change(process, event.details());
    }
    switch (event.details()) {
      case EventDetails.Send send -> {
        sent++;
        put(event, send.to(), send.amount(), null, send.message(), arrived);
      }
      case EventDetails.Receive receive -> {
        received++;
        take(new Channel(receive.from(), process), receive.message(), arrived);
      }
      case EventDetails.MarkerSend marker ->
          put(event, marker.to(), 0, marker.snapshot(), marker.message(), arrived);
      case EventDetails.MarkerReceive marker ->
          take(new Channel(marker.from(), process), marker.message(), arrived);
      case EventDetails.Kill _ -> down.add(process);
      case EventDetails.Restart _ -> down.remove(process);
      case EventDetails.Unreachable _ -> unreachable.add(process);
      case EventDetails.Reachable _ -> unreachable.remove(process);
      case EventDetails.Restore(String _, Long balance) -> restore(process, balance);
      case EventDetails.Gap gap -> gap(process, gap.describe(process));
      default -> {}
    }
    return arrived.isEmpty() && Objects.equals(wasUncertain, uncertain())
        ? null
        : new ShownEvent.Correction(arrived, uncertain());
  }

  private void change(String process, EventDetails details) {
    Long before = balances.get(process);
    Long known = details.balance();
    if (known != null) {
      balances.put(process, known);
    } else if (before != null) {
      balances.put(process, Math.addExact(before, details.change()));
    }
  }

  private int epoch(String process) {
    return epochs.getOrDefault(process, 0);
  }

  private void put(
      Event event,
      String to,
      long amount,
      @Nullable String snapshot,
      String message,
      List<String> dropped) {
    Channel channel = new Channel(event.process(), to);
    LinkedHashMap<String, InFlightMessage> messages =
        channels.computeIfAbsent(channel, _ -> new LinkedHashMap<>());
    InFlightMessage sending =
        new InFlightMessage(
            message, event.seq(), event.at(), epoch(event.process()), amount, snapshot);
    if (messages.put(message, sending) == null) {
      messagesInFlight++;
    }
    if (messages.size() > MAX_IN_CHANNEL) {
      dropped.add(messages.pollFirstEntry().getKey());
      messagesInFlight--;
      uncertainty.gap(channel, seq, at, "too many messages are in flight to keep track of");
    }
  }

  private void take(Channel channel, String message, List<String> dropped) {
    LinkedHashMap<String, InFlightMessage> messages = channels.get(channel);
    InFlightMessage arrived = messages == null ? null : messages.remove(message);
    if (messages == null || arrived == null) {
      return;
    }
    messagesInFlight--;
    if (uncertainty.isUncertain(channel)) {
      // Some arrivals are missing from the log. Remove the messages that must have arrived before
      // the current message.
      messages.values().stream()
          .filter(other -> uncertainty.arrivesBefore(other.sent(), other.sentAt(), arrived))
          .forEach(other -> dropped.add(other.id()));
      dropped.forEach(messages::remove);
      messagesInFlight -= dropped.size();
    }
    uncertainty.arrived(channel, arrived, at);
  }

  private void gap(String process, String what) {
    for (String peer : balances.keySet()) {
      if (!peer.equals(process)) {
        uncertainty.gap(new Channel(process, peer), seq, at, what);
        uncertainty.gap(new Channel(peer, process), seq, at, what);
      }
    }
  }

  private void restore(String process, @Nullable Long balance) {
    if (!isRestoring()) {
      restoredAt = seq;
    }
    int epoch = epochs.merge(process, 1, Integer::sum);
    balances.put(process, balance);
    down.remove(process);
    channels.forEach((channel, messages) -> {
      if (channel.from().equals(process) || channel.to().equals(process)) {
        int before = messages.size();
        messages.values().removeIf(message -> message.epoch() < epoch);
        messagesInFlight -= before - messages.size();
      }
    });
    if (!isRestoring()) {
      uncertainty.clear();
    }
  }

  @JsonProperty
  public long seq() {
    return seq;
  }

  /** Returns the time of this state, in microseconds since the start of the log. */
  @JsonProperty
  public long at() {
    return at;
  }

  /** Returns the number of the latest restore's first event, or 0 if there was no restore. */
  @JsonProperty
  public long restoredAt() {
    return restoredAt;
  }

  @JsonProperty
  public Map<String, @Nullable Long> balances() {
    return balances;
  }

  @JsonProperty
  public List<Money> inFlight() {
    List<Money> all = new ArrayList<>();
    channels.forEach((channel, messages) -> {
      List<InFlightMessage> money =
          messages.values().stream().filter(InFlightMessage::isMoney).toList();
      if (!money.isEmpty()) {
        all.add(
            new Money(
                channel.from(),
                channel.to(),
                money.stream().map(InFlightMessage::amount).toList(),
                money.stream().map(InFlightMessage::id).toList(),
                money.stream().map(InFlightMessage::sentAt).toList(),
                money.stream().map(InFlightMessage::sent).toList()));
      }
    });
    return all;
  }

  @JsonProperty
  public List<Marker> markers() {
    List<Marker> all = new ArrayList<>();
    channels.forEach((channel, messages) -> {
      for (InFlightMessage message : messages.values()) {
        String snapshot = message.snapshot();
        if (snapshot != null) {
          all.add(
              new Marker(
                  channel.from(),
                  channel.to(),
                  snapshot,
                  message.id(),
                  message.sentAt(),
                  message.sent()));
        }
      }
    });
    return all;
  }

  int messagesInFlight() {
    return messagesInFlight;
  }

  /** Returns "down" or "unreachable" if a process can't be asked, and otherwise {@code null}. */
  public @Nullable String absence(String process) {
    return down.contains(process) ? "down" : unreachable.contains(process) ? "unreachable" : null;
  }

  private boolean isRestoring() {
    return epochs.values().stream().distinct().count() > 1;
  }

  /** Returns {@code null} if a balance is unknown or a restore is in progress. */
  @JsonProperty
  public @Nullable BigInteger balanceTotal() {
    BigInteger sum = BigInteger.ZERO;
    for (Long balance : balances.values()) {
      if (balance == null || isRestoring()) {
        return null;
      }
      sum = sum.add(BigInteger.valueOf(balance));
    }
    return sum;
  }

  @JsonProperty
  public BigInteger inFlightTotal() {
    BigInteger sum = BigInteger.ZERO;
    for (LinkedHashMap<String, InFlightMessage> messages : channels.values()) {
      for (InFlightMessage message : messages.values()) {
        sum = sum.add(BigInteger.valueOf(message.amount()));
      }
    }
    return sum;
  }

  @JsonProperty
  public @Nullable BigInteger total() {
    BigInteger sum = balanceTotal();
    return sum == null ? null : sum.add(inFlightTotal());
  }

  @JsonProperty
  public @Nullable String uncertain() {
    return uncertainty.reason();
  }

  @JsonProperty
  public Counts counts() {
    return new Counts(sent, received);
  }
}
