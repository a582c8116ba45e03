package cutline.console.log;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import cutline.bank.archive.SnapshotJson;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.Transfer;
import cutline.console.log.RecordedPart.RecordedChannel;
import cutline.core.Channel;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.InFlightTransfer;
import cutline.trace.Verdict;
import cutline.trace.Violation;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot's progress and result, which is the source of every verdict on the page. The result
 * is the bank's own, if the bank has reported it. Otherwise, it is added up from the log, but only
 * if the log has all the snapshot's events: a kill can lose some.
 */
@JsonPropertyOrder(
    value = {"schema", "id", "initiator", "status", "reason"},
    alphabetic = true)
public final class SnapshotTrack {

  static final String INSTANT = "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'";

  /**
   * A channel whose recording has ended. {@code count} and {@code sum} are the number and the total
   * of the transfers that were in flight.
   */
  public record ClosedChannel(String from, long at, long count, long sum, @JsonIgnore long seq) {}

  public record Amounts(String from, String to, List<Long> amounts) {}

  private record Arrival(long seq, InFlightTransfer transfer) {}

  /** One process's part in the snapshot. Times are in microseconds since the log's start. */
  public static final class Part {
    @JsonProperty final String process;

    /** The time at which the first marker arrived. Always {@code null} for the initiator. */
    @JsonProperty @Nullable Long firstMarker;

    @JsonProperty @Nullable Long recorded;
    @JsonProperty @Nullable Long recordedSeq;
    @JsonProperty @Nullable Long balance;
    @JsonProperty final List<ClosedChannel> closed = new ArrayList<>();
    @JsonProperty @Nullable Long complete;
    @JsonProperty @Nullable Long aborted;
    private long completeSeq = Long.MAX_VALUE;

    /** Whether the log has a gap that may hide events of this part. */
    private boolean hasGap;

    /**
     * The number of the event that aborted this part, or {@code Long.MAX_VALUE} if there is none.
     */
    private long endSeq = Long.MAX_VALUE;

    private Part(String process) {
      this.process = process;
    }

    public String process() {
      return process;
    }

    public List<ClosedChannel> closed() {
      return closed;
    }
  }

  private final LogShape shape;
  private final @Nullable Instant logStart;
  private final String id;
  private final String initiator;
  private final long first;
  private final Map<String, Part> parts = new LinkedHashMap<>();
  private final List<Arrival> arrivals = new ArrayList<>();
  private long last;
  private @Nullable String abort;

  /** The processes that are down or unreachable at the end of the log. */
  private final Set<String> down;

  /** The result that the initiator reported, if any. It can arrive before the events. */
  private @Nullable BankSnapshot decision;

  /**
   * Whether the log has reached the point at which the snapshot failed: its first abort or, if only
   * the bank's result says that it failed, the next restart. A branch may still record for it after
   * that, which must not change what the user has seen. The result alone doesn't end the snapshot,
   * because it can overtake events that are part of it.
   */
  private boolean isGivenUp;

  @Nullable NaiveSum naive;
  @Nullable Verdict verdict;

  /** The processes that wouldn't have answered when the naive sum asked them. */
  @JsonProperty List<String> silent = List.of();

  SnapshotTrack(
      LogShape shape,
      @Nullable Instant logStart,
      String id,
      String initiator,
      long first,
      Set<String> down) {
    this.down = down;
    this.shape = shape;
    this.logStart = logStart;
    this.id = id;
    this.initiator = initiator;
    this.first = first;
    this.last = first;
    shape.processes().names().forEach(process -> parts.put(process, new Part(process)));
  }

  void decide(BankSnapshot result) {
    if (decision == null) {
      decision = result;
    }
  }

  private boolean hasFailedResult() {
    return decision != null && !isComplete();
  }

  void apply(Event event) {
    if (isGivenUp) {
      return;
    }
    String process = event.process();
    Part part = parts.computeIfAbsent(process, Part::new);
    long seq = event.seq();
    switch (event.details()) {
      case EventDetails.RecordState(String _, Long balance, EventDetails.Cause _) -> {
        part.recorded = event.at();
        part.recordedSeq = seq;
        part.balance = balance;
        part.hasGap = false;
      }
      case EventDetails.MarkerReceive _ -> {
        if (part.firstMarker == null && !process.equals(initiator)) {
          part.firstMarker = event.at();
        }
      }
      case EventDetails.Receive(String from, String message, long amount, Long _, List<String> _) ->
          arrivals.add(new Arrival(seq, new InFlightTransfer(from, process, message, amount)));
      case EventDetails.ChannelClosed(String from, String _) -> {
        RecordedChannel recorded = recorded(from, process, seq);
        part.closed.add(new ClosedChannel(from, event.at(), recorded.count(), recorded.sum(), seq));
      }
      case EventDetails.Complete _ -> {
        part.complete = event.at();
        part.completeSeq = seq;
      }
      case EventDetails.Abort(String _, String reason) -> {
        part.aborted = event.at();
        part.endSeq = Math.min(part.endSeq, seq);
        isGivenUp = true;
        abort = reason == null ? process + " abandoned the snapshot" : reason;
      }
      case EventDetails.Restart _, EventDetails.Reachable _ -> {
        isGivenUp = hasFailedResult();
        return;
      }
      case EventDetails.Restore _ -> {
        part.endSeq = Math.min(part.endSeq, seq);
        return;
      }
      case EventDetails.Gap _ -> {
        part.hasGap |= part.complete == null;
        return;
      }
      default -> {}
    }
    last = seq;
  }

  /** Returns whether the snapshot's last events are still to come, with no branch down. */
  boolean isRunning() {
    return isOpen()
        && !hasFailedResult()
        && parts.values().stream()
            .allMatch(part -> part.endSeq == Long.MAX_VALUE && !down.contains(part.process));
  }

  @JsonIgnore
  public boolean isGivenUp() {
    return isGivenUp;
  }

  boolean isOpen() {
    return !isOver() && abort == null;
  }

  private RecordedChannel recorded(String from, String to, long seq) {
    long count = 0;
    long sum = 0;
    for (Arrival arrival : arrivals) {
      InFlightTransfer transfer = arrival.transfer();
      if (arrival.seq() <= seq && transfer.from().equals(from) && transfer.to().equals(to)) {
        count++;
        sum = Math.addExact(sum, transfer.amount());
      }
    }
    return new RecordedChannel(from, count, sum);
  }

  /** Returns whether the log has every part from its start to its end. */
  boolean isWhole() {
    return parts.values().stream()
        .allMatch(part ->
            part.complete != null
                && !part.hasGap
                && (expected() == null ? part.recorded : part.balance) != null);
  }

  /** Returns whether every part has ended in the log, or may have ended in a gap. */
  private boolean isOver() {
    return parts.values().stream().anyMatch(part -> part.complete != null)
        && parts.values().stream().allMatch(part -> part.complete != null || part.hasGap);
  }

  /** Returns whether the snapshot had been completed or abandoned after event {@code seq}. */
  boolean hasEnded(long seq) {
    return (!status().equals("UNDECIDED") && last <= seq)
        || parts.values().stream().anyMatch(part -> part.endSeq <= seq);
  }

  List<RecordedPart> recordedParts(long seq) {
    List<RecordedPart> found = new ArrayList<>();
    boolean ended = hasEnded(seq);
    for (Part part : parts.values()) {
      Long recorded = part.recordedSeq;
      if (recorded != null && recorded <= seq) {
        List<ClosedChannel> closed =
            part.closed.stream().filter(channel -> channel.seq() <= seq).toList();
        List<String> open = new ArrayList<>(shape.senders(part.process));
        closed.forEach(channel -> open.remove(channel.from()));
        found.add(
            new RecordedPart(
                id,
                part.process,
                recorded,
                part.balance,
                open.stream().map(from -> recorded(from, part.process, seq)).toList(),
                closed.stream()
                    .map(each -> new RecordedChannel(each.from(), each.count(), each.sum()))
                    .toList(),
                part.completeSeq <= seq,
                ended));
      }
    }
    return found;
  }

  @JsonProperty
  @Nullable String schema() {
    return Set.of("UNDECIDED", "UNPROVEN").contains(status()) ? null : SnapshotJson.SCHEMA;
  }

  @JsonProperty
  public String id() {
    return id;
  }

  @JsonProperty
  public String initiator() {
    return decision == null ? initiator : decision.snapshot().initiator();
  }

  /** Returns COMPLETE, INCOMPLETE, ABORTED, UNDECIDED or, if events are missing, UNPROVEN. */
  @JsonProperty
  public String status() {
    if (decision != null) {
      return decision.snapshot().status().name();
    }
    if (isWhole()) {
      return "COMPLETE";
    }
    return abort != null ? "ABORTED" : isOver() ? "UNPROVEN" : "UNDECIDED";
  }

  public boolean isComplete() {
    return status().equals("COMPLETE");
  }

  @JsonProperty
  @Nullable String reason() {
    if (decision != null) {
      return decision.snapshot().reason();
    }
    return isWhole() ? null : abort;
  }

  /** Returns whether the snapshot has finished, but the log lacks some of its events. */
  @JsonProperty
  boolean lacksEvents() {
    return (isComplete() || status().equals("UNPROVEN")) && !isWhole();
  }

  /** Returns the processes that an undecided snapshot is waiting for, because they are down. */
  @JsonProperty
  List<String> waitingFor() {
    return status().equals("UNDECIDED")
        ? parts.keySet().stream().filter(down::contains).toList()
        : List.of();
  }

  @JsonProperty
  Map<String, Long> balances() {
    Map<String, Long> balances = new LinkedHashMap<>();
    for (Part part : parts.values()) {
      if (part.balance != null) {
        balances.put(part.process, part.balance);
      }
    }
    if (decision != null && isComplete()) {
      decision.snapshot().states().forEach((name, state) -> balances.put(name, state.balance()));
    }
    return balances;
  }

  @JsonProperty
  List<Amounts> channels() {
    Map<Channel, List<Long>> amounts = new TreeMap<>();
    if (decision != null && isComplete()) {
      decision
          .snapshot()
          .channels()
          .forEach((channel, transfers) ->
              amounts.put(channel, transfers.stream().map(Transfer::amount).toList()));
    } else {
      for (Arrival arrival : arrivals) {
        InFlightTransfer transfer = arrival.transfer();
        amounts
            .computeIfAbsent(new Channel(transfer.from(), transfer.to()), _ -> new ArrayList<>())
            .add(transfer.amount());
      }
    }
    return amounts.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(each -> new Amounts(each.getKey().from(), each.getKey().to(), each.getValue()))
        .toList();
  }

  @JsonProperty
  public BigInteger balanceTotal() {
    return sum(balances().values());
  }

  @JsonProperty
  public BigInteger inFlightTotal() {
    return sum(channels().stream().flatMap(channel -> channel.amounts().stream()).toList());
  }

  private static BigInteger sum(Collection<Long> amounts) {
    return amounts.stream().map(BigInteger::valueOf).reduce(BigInteger.ZERO, BigInteger::add);
  }

  @JsonProperty
  public @Nullable BigInteger total() {
    return isComplete() ? balanceTotal().add(inFlightTotal()) : null;
  }

  @JsonProperty
  public @Nullable Long expected() {
    return shape.header().total();
  }

  @JsonProperty
  public @Nullable Boolean consistent() {
    if ((decision != null && decision.isInconsistent())
        || (verdict != null && !verdict.violations().isEmpty())) {
      return false;
    }
    BigInteger total = total();
    Long expected = expected();
    return (total == null || expected == null) ? null : total.equals(BigInteger.valueOf(expected));
  }

  @JsonProperty
  int markers() {
    return parts.values().stream().mapToInt(part -> part.closed.size()).sum();
  }

  @JsonProperty
  @JsonFormat(pattern = INSTANT, timezone = "UTC")
  @Nullable Instant startedAt() {
    if (decision != null) {
      return decision.startedAt();
    }
    return logStart == null ? null : logStart.plus(firstRecord(), ChronoUnit.MICROS);
  }

  /**
   * Returns the duration that the bank has reported, as the terminal does. It includes the time in
   * which the parts travel to the initiator, which the log doesn't show.
   */
  @JsonProperty
  public long durationMicros() {
    if (decision != null && decision.took().isPositive()) {
      return decision.took().toNanos() / 1_000;
    }
    LongStream aborts =
        parts.values().stream().mapToLong(part -> requireNonNullElse(part.aborted, 0L));
    return Math.max(0, LongStream.concat(completions(), aborts).max().orElse(0) - firstRecord());
  }

  long firstRecord() {
    return parts.values().stream()
        .filter(part -> part.recorded != null)
        .mapToLong(part -> part.recorded == null ? 0 : part.recorded)
        .min()
        .orElse(0);
  }

  /** Returns when each process finished its part; 0 if it hasn't. */
  LongStream completions() {
    return parts.values().stream().mapToLong(part -> part.complete == null ? 0 : part.complete);
  }

  @JsonProperty
  public long first() {
    return first;
  }

  @JsonProperty
  public long last() {
    return last;
  }

  @JsonProperty
  public Collection<Part> members() {
    return parts.values();
  }

  /** Returns the process that finished last, or {@code null} if the log doesn't show that. */
  @JsonProperty
  @Nullable String slowest() {
    return parts.size() < 2 || !isWhole()
        ? null
        : Collections.max(
                parts.values(),
                Comparator.comparingLong((Part part) -> requireNonNull(part.complete))
                    .thenComparingLong(part -> part.completeSeq))
            .process;
  }

  /**
   * Returns the sum that results from asking one process after another for its balance during the
   * snapshot.
   */
  @JsonProperty
  public @Nullable NaiveSum naive() {
    return naive;
  }

  /**
   * Returns the transfers that were sent before the cut and received after it. If the log wasn't
   * verified, these are the transfers that the snapshot recorded.
   */
  @JsonProperty
  List<InFlightTransfer> crossing() {
    return verdict == null ? arrivals.stream().map(Arrival::transfer).toList() : verdict.crossing();
  }

  @JsonProperty
  @Nullable List<Violation> violations() {
    return verdict == null ? null : verdict.violations();
  }
}
