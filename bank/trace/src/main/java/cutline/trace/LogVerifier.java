package cutline.trace;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import cutline.trace.Violation.Law;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the snapshots in a log independently of the processes that took them. Vector clocks show
 * whether a cut is consistent (Mattern 1989, section 6). The channel states must contain exactly
 * the messages that cross the cut.
 */
public final class LogVerifier {

  private static final int MAX_VIOLATIONS = 100;

  private final EventLog log;
  private final LoggedMessages messages;
  private final MessageIndex index;
  private final List<LoggedMessage> copies;
  private final Map<String, Cut> cuts = new LinkedHashMap<>();
  private final Map<String, List<Violation>> repeatedRecords = new HashMap<>();
  private final Map<String, Map<String, Event>> complete = new HashMap<>();
  private final Map<String, String> aborted = new HashMap<>();
  private final Map<Long, VectorClock> atRecord = new HashMap<>();
  private final List<Violation> ofLog = new ArrayList<>();
  private final List<Verdict> verdicts = new ArrayList<>();
  private final Map<String, NavigableMap<Long, EventDetails.Gap>> gaps = new LinkedHashMap<>();
  private final Map<String, List<Event>> restores = new HashMap<>();

  private LogVerifier(EventLog log) {
    this.log = log;
    this.messages = new LoggedMessages(log);
    this.copies = messages.repeated();
    read();
    this.index =
        new MessageIndex(
            messages.all().stream().filter(each -> each.amount() != null).toList(), cuts);
    for (LoggedMessage copy : copies) {
      String from = copy.channel().from();
      String to = copy.channel().to();
      String sentence =
          "%s received %s from %s a second time (%s)"
              .formatted(to, content(copy.received()), from, copy.id());
      ofLog.add(new Violation(Law.MESSAGES_ARRIVE_ONCE, sentence, copy.id(), from, to));
    }
    for (LoggedMessage message : messages.all()) {
      if (message.isChanged()) {
        ofLog.add(
            new Violation(
                Law.MESSAGES_ARRIVE_UNCHANGED,
                "%s sent %s, but %s received %s (%s)"
                    .formatted(
                        message.channel().from(),
                        content(message.sent()),
                        message.channel().to(),
                        content(message.received()),
                        message.id()),
                message.id(),
                message.channel().from(),
                message.channel().to()));
      }
    }
    for (Cut cut : cuts.values()) {
      verdicts.add(new Judge(cut).verdict());
    }
  }

  public static LogVerifier of(EventLog log) {
    return new LogVerifier(log);
  }

  public EventLog log() {
    return log;
  }

  public LoggedMessages messages() {
    return messages;
  }

  /** Returns the verdicts in the order in which the snapshots started. */
  public List<Verdict> verdicts() {
    return List.copyOf(verdicts);
  }

  /** Returns violations that concern the log itself, not a snapshot. There are at most 100. */
  public List<Violation> ofLog() {
    return ofLog.stream().limit(MAX_VIOLATIONS).toList();
  }

  public List<Violation> violations() {
    List<Violation> all = new ArrayList<>(ofLog());
    verdicts.forEach(verdict -> all.addAll(verdict.violations()));
    return all;
  }

  private static String content(@Nullable Event event) {
    Long amount = event == null ? null : LoggedMessage.amount(event.details());
    return amount == null ? "a marker" : EventText.dollars(amount);
  }

  private void read() {
    Clocks causal = new Clocks(log.processes(), true);
    Clocks withoutMarkers = new Clocks(log.processes(), false);
    for (Event event : log.events()) {
      VectorClock right = causal.next(event);
      if (!event.clock().equals(right)) {
        ofLog.add(
            new Violation(
                Law.CLOCKS_ARE_RIGHT,
                "event %d of %s has the clock %s, but it should be %s"
                    .formatted(event.seq(), event.process(), event.clock(), right)));
      }
      VectorClock known = withoutMarkers.next(event);
      switch (event.details()) {
        // A branch may still record for a snapshot that has failed, such as after a restart. That
        // is no part of the cut, which would otherwise look complete.
        case EventDetails.RecordState record when !aborted.containsKey(record.snapshot()) -> {
          Event earlier = cuts.computeIfAbsent(record.snapshot(), Cut::new).put(event);
          if (earlier != null) {
            repeatedRecords
                .computeIfAbsent(record.snapshot(), _ -> new ArrayList<>())
                .add(
                    new Violation(
                        Law.STATE_IS_RECORDED_ONCE,
                        "%s recorded its state for snapshot %s a second time, in event %d"
                            .formatted(event.process(), record.snapshot(), event.seq())));
          }
          atRecord.put(event.seq(), known);
        }
        case EventDetails.Complete(String snapshot) ->
            complete.computeIfAbsent(snapshot, _ -> new HashMap<>()).put(event.process(), event);
        case EventDetails.Abort(String snapshot, String reason) -> {
          cuts.computeIfAbsent(snapshot, Cut::new);
          aborted.putIfAbsent(
              snapshot,
              reason != null && reason.startsWith("canceled")
                  ? reason
                  : event.process()
                      + " abandoned the snapshot"
                      + (reason == null ? "" : ": " + reason));
        }
        case EventDetails.Gap gap ->
            gaps.computeIfAbsent(event.process(), _ -> new TreeMap<>()).put(event.seq(), gap);
        case EventDetails.Restore _ ->
            restores.computeIfAbsent(event.process(), _ -> new ArrayList<>()).add(event);
        default -> {}
      }
    }
  }

  private int epoch(Event event) {
    return Math.toIntExact(
        restores(event.process()).stream().filter(restore -> restore.seq() < event.seq()).count());
  }

  private List<Event> restores(String process) {
    return restores.getOrDefault(process, List.of());
  }

  private NavigableMap<Long, EventDetails.Gap> gaps(String process) {
    return gaps.getOrDefault(process, Collections.emptyNavigableMap());
  }

  /**
   * Returns the restore that voided a message in flight, or {@code null} if none did, or if the
   * message may have arrived in a gap before it. This is the receiver's event if the log has it
   * after the send event, and otherwise the sender's.
   */
  public @Nullable Event voidedBy(LoggedMessage message) {
    Event sent = message.sent();
    if (sent == null || message.received() != null) {
      return null;
    }
    int epoch = epoch(sent);
    List<Event> ofSender = restores(sent.process());
    List<Event> ofReceiver = restores(message.channel().to());
    if (epoch == ofSender.size()) {
      return null;
    }
    Event restore =
        epoch < ofReceiver.size() && ofReceiver.get(epoch).seq() > sent.seq()
            ? ofReceiver.get(epoch)
            : ofSender.get(epoch);
    boolean mayHaveArrived =
        gaps(message.channel().to()).subMap(sent.seq(), restore.seq()).values().stream()
            .anyMatch(gap -> gap.from() == null);
    return mayHaveArrived ? null : restore;
  }

  private final class Judge {

    private final Cut cut;
    private final String snapshot;
    private final List<Violation> violations = new ArrayList<>();
    private final List<InFlightTransfer> crossing = new ArrayList<>();
    private BigInteger inFlight = BigInteger.ZERO;
    private final @Nullable String gap;

    /** The gap that may hide the receipt of money that was sent just after the cut, if any. */
    private @Nullable String hiddenReceipt;

    Judge(Cut cut) {
      this.cut = cut;
      this.snapshot = cut.snapshot();
      this.gap = gap(log.header().total() == null);
    }

    /**
     * Returns the description of a gap in the log that could hide an error in this snapshot, or
     * {@code null}. A gap is harmless after its process has finished its part. A gap before the cut
     * can't hide missed money, which is missing from the total, unless it also hides a receipt of
     * money that is counted twice.
     */
    private @Nullable String gap(boolean alsoBeforeTheCut) {
      return gap(gaps.keySet(), alsoBeforeTheCut);
    }

    private @Nullable String gap(Collection<String> processes, boolean alsoBeforeTheCut) {
      Map<String, Event> done = complete.getOrDefault(snapshot, Map.of());
      for (String process : processes) {
        Event record = cut.records().get(process);
        Event end = done.get(process);
        long start = record == null || alsoBeforeTheCut ? 0 : record.seq();
        var last = gaps(process).lowerEntry(end == null ? Long.MAX_VALUE : end.seq());
        if (last != null && last.getKey() > start) {
          return last.getValue().describe(process);
        }
      }
      return null;
    }

    Verdict verdict() {
      String reason = aborted.get(snapshot);
      if (reason != null) {
        return verdict(Verdict.Status.ABORTED, reason);
      }
      List<String> missing = new ArrayList<>(log.processes().names());
      missing.removeAll(complete.getOrDefault(snapshot, Map.of()).keySet());
      index.forEachNear(cut, this::check);
      copies.forEach(this::count);
      if (!missing.isEmpty()) {
        return verdict(
            Verdict.Status.INCOMPLETE,
            "%s had not finished when the log ended".formatted(String.join(", ", missing)));
      }
      if (lacksRecord()) {
        List<String> unrecorded = new ArrayList<>(log.processes().names());
        unrecorded.removeAll(cut.records().keySet());
        return verdict(
            Verdict.Status.UNPROVEN,
            requireNonNullElse(gap(unrecorded, true), "the log lacks the cut of a process"));
      }
      checkClocks();
      violations.addAll(repeatedRecords.getOrDefault(snapshot, List.of()));
      checkTotal();
      if (!violations.isEmpty()) {
        return verdict(Verdict.Status.INCONSISTENT, null);
      }
      String doubt =
          gap == null && log.header().total() != null && balances() == null
              ? "the log lacks the balance of a process, so its total can't be checked"
              : gap == null ? hiddenReceipt : gap;
      return verdict(doubt == null ? Verdict.Status.CONSISTENT : Verdict.Status.UNPROVEN, doubt);
    }

    private Verdict verdict(Verdict.Status status, @Nullable String reason) {
      List<Violation> found =
          status == Verdict.Status.INCONSISTENT
              ? violations.stream().limit(MAX_VIOLATIONS).toList()
              : List.of();
      return new Verdict(
          cut, status, reason, balances(), inFlight, log.header().total(), crossing, found);
    }

    private @Nullable BigInteger balances() {
      BigInteger sum = BigInteger.ZERO;
      for (Event record : cut.records().values()) {
        Long balance = record.details().balance();
        if (balance == null) {
          return null;
        }
        sum = sum.add(BigInteger.valueOf(balance));
      }
      return lacksRecord() ? null : sum;
    }

    private boolean lacksRecord() {
      return !cut.records().keySet().containsAll(log.processes().names());
    }

    /** Adds the message to the money in flight if the snapshot has recorded it. */
    private boolean count(LoggedMessage message) {
      boolean recorded = message.recorded().contains(snapshot);
      if (recorded) {
        inFlight = inFlight.add(BigInteger.valueOf(requireNonNull(message.amount())));
      }
      return recorded;
    }

    private void check(LoggedMessage message) {
      Long amount = message.amount();
      if (amount == null || isUndone(message.sent()) || isUndone(message.received())) {
        return;
      }
      boolean recorded = count(message);
      if (cut.crossesForward(message)) {
        crossing.add(
            new InFlightTransfer(
                message.channel().from(), message.channel().to(), message.id(), amount));
        if (message.received() != null && !recorded) {
          report(
              Law.CHANNEL_STATE_IS_WHAT_CROSSES,
              "%3$s missed %1$s: %2$s sent it before its own cut, %3$s received it after its own"
                  + " cut (%4$s)",
              message);
        } else if (message.received() == null && gap(true) == null) { // A gap may hide the receipt.
          report(
              Law.CHANNEL_STATE_IS_WHAT_CROSSES,
              "%3$s missed %1$s: %2$s sent it before its own cut, but it didn't arrive (%4$s)",
              message);
        }
        Event end = complete.getOrDefault(snapshot, Map.of()).get(message.channel().to());
        if (recorded && end != null && end.seq() < requireNonNull(message.received()).seq()) {
          report(
              Law.CHANNEL_STATE_IS_WHAT_CROSSES,
              "%3$s counted %1$s from %2$s as in flight after it had finished its part (%4$s)",
              message);
        }
      } else if (cut.crossesBackward(message)) {
        report(
            Law.CUT_IS_CONSISTENT,
            "%3$s counted %1$s that %2$s sent after %2$s's cut (%4$s)",
            message);
      } else if (recorded && message.sent() != null) {
        report(
            Law.CHANNEL_STATE_IS_WHAT_CROSSES,
            cut.isBefore(message.received())
                ? "%3$s counted %1$s from %2$s twice: in its balance and as in flight (%4$s)"
                : "%3$s counted %1$s as in flight, but %2$s sent it after its own cut (%4$s)",
            message);
      } else if (message.received() == null && hiddenReceipt == null) {
        hiddenReceipt = gap(List.of(message.channel().to()), true);
      }
    }

    /**
     * Adds a violation. {@code sentence} is a format string for the amount, the sender, the
     * receiver and the message id.
     */
    private void report(Law law, String sentence, LoggedMessage message) {
      Long amount = message.amount();
      String from = message.channel().from();
      String to = message.channel().to();
      String text =
          sentence.formatted(
              EventText.dollars(amount == null ? 0 : amount), from, to, message.id());
      violations.add(new Violation(law, text, message.id(), from, to));
    }

    /**
     * Whether a restore undid the event before the process recorded its state for this snapshot.
     */
    private boolean isUndone(@Nullable Event event) {
      Event record = event == null ? null : cut.records().get(event.process());
      return event != null && record != null && epoch(event) < epoch(record);
    }

    private void checkClocks() {
      if (violations.stream().anyMatch(found -> found.law() == Law.CUT_IS_CONSISTENT)) {
        return;
      }
      for (Map.Entry<String, Event> knower : cut.records().entrySet()) {
        for (Map.Entry<String, Event> known : cut.records().entrySet()) {
          int process = log.processes().number(known.getKey());
          int knows = clockAt(knower.getValue()).of(process);
          int happened = clockAt(known.getValue()).of(process);
          if (knows > happened) {
            violations.add(
                new Violation(
                    Law.CUT_IS_CONSISTENT,
                    "%1$s's cut depends on event %2$d of %3$s, but %3$s's cut was at event %4$d"
                        .formatted(knower.getKey(), knows, known.getKey(), happened)));
          }
        }
      }
    }

    private VectorClock clockAt(Event record) {
      return requireNonNull(atRecord.get(record.seq()));
    }

    private void checkTotal() {
      BigInteger balances = balances();
      Long total = log.header().total();
      if (balances == null || total == null || gap != null) {
        return;
      }
      BigInteger counted = balances.add(inFlight);
      if (!counted.equals(BigInteger.valueOf(total))) {
        violations.add(
            new Violation(
                Law.MONEY_IS_CONSERVED,
                "snapshot %s adds up to %s (%s in balances, %s in flight), but the total is %s"
                    .formatted(
                        snapshot,
                        EventText.dollars(counted),
                        EventText.dollars(balances),
                        EventText.dollars(inFlight),
                        EventText.dollars(total))));
      }
    }
  }
}
