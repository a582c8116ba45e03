package cutline.console.log;

import cutline.bank.domain.BankSnapshot;
import cutline.trace.Event;
import cutline.trace.EventLog;
import cutline.trace.LogVerifier;
import cutline.trace.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe log that can be read while it is growing. Each reader keeps track of its own
 * position, so the log needs no extra memory for slow readers.
 */
public final class WatchedLog {

  /** Approximately how many events a live log keeps before it drops the oldest. */
  public static final int MAX_EVENTS = 100_000;

  /** How many snapshots a live log keeps. */
  private static final int MAX_SNAPSHOTS = 1_000;

  public static final int MAX_IN_BATCH = 20_000;

  /**
   * If a batch has more events than this, it contains the state after the last event instead of the
   * transfers.
   */
  private static final int MAX_TRANSFERS = 400;

  private static final int MAX_SIGNALS = 256;

  /**
   * A message to all open web pages. {@code about} is either a {@link Notice} or a decided {@link
   * SnapshotTrack}.
   */
  public record Signal(String name, Object about) {}

  /**
   * Consecutive events of the log. {@code state} is the state after the last event if there are too
   * many events to send all transfers, and otherwise {@code null}.
   */
  public record Batch(List<ShownEvent> events, @Nullable LogState state) {}

  public record Signals(List<Signal> signals, long last) {}

  /**
   * What users have asked for, as far as the log doesn't tell. Without it, the previous snapshot
   * would look like the answer to a request, and a slow command would look ignored.
   *
   * @param awaited the initiators of the overdue requests whose snapshots aren't in the log
   * @param failure the latest request, if it has failed and no snapshot has started since
   * @param pending the page's commands that are still waiting or running
   * @param paused whether the bank's transfers are paused now
   */
  public record Requests(
      List<String> awaited, @Nullable Failure failure, List<Command> pending, boolean paused) {}

  /** A snapshot that has failed before any of its events reached the log. */
  public record Failure(String status, @Nullable String reason) {}

  private final LogInfo info;
  private final LogShape shape;
  private final EventHistory history;
  private final SnapshotHistory snapshots;
  private final Deque<Signal> signals = new ArrayDeque<>();
  private long lastSignal;
  private List<SnapshotRequest> overdue = List.of();

  private volatile CommandHandler commands = CommandHandler.NONE;
  private volatile boolean brokenOff;
  private @Nullable EventLog unverified;

  private WatchedLog(LogInfo info, LogShape shape, int mostEvents, int mostSnapshots) {
    this.info = info;
    this.shape = shape;
    this.history = new EventHistory(shape, mostEvents);
    this.snapshots = new SnapshotHistory(shape, info.startedAt(), mostSnapshots);
  }

  public static WatchedLog live(LogInfo info, LogShape shape) {
    return new WatchedLog(info, shape, MAX_EVENTS, MAX_SNAPSHOTS);
  }

  /** Creates a complete log, and renumbers its events from 1. */
  public static WatchedLog ended(LogInfo info, LogShape shape, EventLog log) {
    List<Event> numbered = new ArrayList<>(log.events().size());
    for (Event event : log.events()) {
      long seq = numbered.size() + 1L;
      numbered.add(
          event.seq() == seq
              ? event
              : new Event(seq, event.at(), event.process(), event.clock(), event.details()));
    }
    EventLog whole = new EventLog(log.header(), numbered);
    WatchedLog watched = new WatchedLog(info, shape, Integer.MAX_VALUE, Integer.MAX_VALUE);
    whole.events().forEach(watched::add);
    watched.unverified = whole;
    return watched;
  }

  public void setCommandHandler(CommandHandler by) {
    commands = by;
  }

  public synchronized void add(Event event) {
    history.add(event);
    SnapshotTrack decided = snapshots.apply(event);
    if (decided != null) {
      if (decided.isWhole()) {
        addNaiveSum(decided);
      }
      signal(new Signal("snapshot", decided));
    }
    notifyAll();
  }

  /** Notes that a live log will get no more events, although its bank may still be running. */
  public void breakOff() {
    brokenOff = true;
  }

  public boolean isBrokenOff() {
    return brokenOff;
  }

  private void addNaiveSum(SnapshotTrack snapshot) {
    if (snapshot.first() < history.first()) {
      return;
    }
    LogState state = history.at(snapshot.first() - 1);
    snapshot.naive =
        NaiveSum.of(
            state,
            history.events(snapshot.first(), snapshot.last(), MAX_EVENTS),
            snapshot.firstRecord(),
            snapshot.completions().min().orElse(0), // Later events may not have arrived yet.
            shape.header().total());
    snapshot.silent =
        shape.processes().names().stream().filter(name -> state.absence(name) != null).toList();
  }

  public synchronized void decided(BankSnapshot decision) {
    SnapshotTrack track = snapshots.decided(decision);
    if (track != null) {
      signal(new Signal("snapshot", track));
    } else if (decision.snapshot().id() == null && !decision.snapshot().isComplete()) {
      notice(new Notice("No snapshot: " + decision.snapshot().reason(), null, false, Map.of()));
    }
  }

  /** Replaces the requests whose users are still waiting for a snapshot. */
  public synchronized void overdue(List<SnapshotRequest> requests) {
    overdue = requests;
  }

  public synchronized Requests requests() {
    BankSnapshot failed = snapshots.failure();
    return new Requests(
        overdue.stream()
            .filter(request -> snapshots.get(String.valueOf(request.id())) == null)
            .map(SnapshotRequest::initiator)
            .distinct()
            .toList(),
        failed == null
            ? null
            : new Failure(failed.snapshot().status().name(), failed.snapshot().reason()),
        commands.pending(),
        commands.isPaused());
  }

  /**
   * Returns the number of the last event to save. A live log often ends inside a snapshot, which
   * would look incomplete in the file, so the file ends before it.
   */
  public synchronized long lastToSave() {
    List<String> ids = overdue.stream().map(request -> String.valueOf(request.id())).toList();
    return info.mode() == LogInfo.Mode.LIVE ? snapshots.beforeRunning(last(), ids) : last();
  }

  public synchronized void notice(Notice notice) {
    signal(new Signal("notice", notice));
  }

  private void signal(Signal signal) {
    signals.add(signal);
    lastSignal++;
    if (signals.size() > MAX_SIGNALS) {
      signals.remove();
    }
    notifyAll();
  }

  public LogInfo info() {
    return info;
  }

  public LogShape shape() {
    return shape;
  }

  public CommandHandler commands() {
    return commands;
  }

  /** Returns the number of the oldest stored event, or {@code last() + 1} if no event is stored. */
  public synchronized long first() {
    return history.first();
  }

  /** Returns the number of the newest event, or 0 if there is none. */
  public synchronized long last() {
    return history.last();
  }

  public synchronized LogState now() {
    return history.now().copy();
  }

  public synchronized @Nullable LogState at(long seq) {
    return seq < history.first() - 1 || seq > history.last() ? null : history.at(seq);
  }

  public synchronized List<ShownEvent> after(long seq, int max, Predicate<Event> wanted) {
    List<ShownEvent> found = new ArrayList<>();
    for (long from = seq + 1; found.size() < max && from <= history.last(); ) {
      List<Event> events = history.events(from, Long.MAX_VALUE, MAX_IN_BATCH);
      if (events.isEmpty()) {
        break;
      }
      events.stream()
          .filter(wanted)
          .limit(max - found.size())
          .map(history::shown)
          .forEach(found::add);
      from = events.getLast().seq() + 1;
    }
    return found;
  }

  public synchronized List<Event> between(long from, long to) {
    return history.events(from, to, MAX_EVENTS);
  }

  /**
   * Returns the next events after event {@code after}, or {@code null} if some of them are no
   * longer stored.
   */
  public synchronized @Nullable Batch batch(long after) {
    if (after < history.first() - 1 || after > history.last()) {
      return null;
    }
    List<Event> events = history.events(after + 1, Long.MAX_VALUE, MAX_IN_BATCH);
    return new Batch(
        events.stream().map(history::shown).toList(),
        events.size() > MAX_TRANSFERS ? history.at(events.getLast().seq()) : null);
  }

  public synchronized long lastSignal() {
    return lastSignal;
  }

  public synchronized Signals signals(long after) {
    List<Signal> all = new ArrayList<>(signals);
    long missed = Math.max(0, lastSignal - after);
    return new Signals(
        all.subList(Math.toIntExact(Math.max(0, all.size() - missed)), all.size()), lastSignal);
  }

  public synchronized boolean isQuiet(long event, long signal) {
    return history.last() == event && lastSignal == signal;
  }

  public synchronized void await(long event, long signal, long millis) throws InterruptedException {
    long deadline = System.nanoTime() + millis * 1_000_000;
    for (long left = millis;
        left > 0 && isQuiet(event, signal);
        left = (deadline - System.nanoTime()) / 1_000_000) {
      wait(left);
    }
  }

  public synchronized List<RecordedPart> recordedParts(long seq) {
    return snapshots.recordedParts(seq);
  }

  /**
   * Locks the log while {@code reader} is running, so that no event can change what {@code reader}
   * sees.
   */
  public synchronized <T> T read(Supplier<T> reader) {
    return reader.get();
  }

  public synchronized <T> T snapshots(int max, Function<List<SnapshotTrack>, T> reader) {
    verify();
    return reader.apply(snapshots.last(max));
  }

  public synchronized <T> @Nullable T snapshot(String id, Function<SnapshotTrack, T> reader) {
    verify();
    SnapshotTrack track = snapshots.get(id);
    return track == null ? null : reader.apply(track);
  }

  private void verify() {
    if (unverified != null) {
      for (Verdict verdict : LogVerifier.of(unverified).verdicts()) {
        SnapshotTrack track = snapshots.get(verdict.snapshot());
        if (track != null) {
          track.verdict = verdict;
        }
      }
      unverified = null;
    }
  }
}
