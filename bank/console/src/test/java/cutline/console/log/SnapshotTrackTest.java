package cutline.console.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.domain.BankSnapshot;
import cutline.console.lesson.Lessons;
import cutline.console.lesson.Scenario;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.simulation.scenario.Delays;
import cutline.simulation.scenario.ScenarioRun;
import cutline.trace.Collector;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.EventLogReader;
import cutline.trace.LocalEvent;
import cutline.trace.LogVerifier;
import cutline.trace.Verdict;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A kill can lose any of a branch's events, and the bank's result can arrive at any time. */
class SnapshotTrackTest {

  private static final String ID = "A.1.1";
  private static final int NEVER = -1;
  private static final LogInfo INFO = new LogInfo("x", LogInfo.Mode.LIVE, "", null, null);

  private record Run(EventLog log, BankSnapshot result) {}

  /** Returns a lesson's run, with the snapshot id that a real bank would log. */
  private static Run run(String lesson) throws Exception {
    var ticks = (Scenario.Ticks) Objects.requireNonNull(new Lessons().get(lesson)).scenario();
    Delays delays = Delays.parse(lesson, Objects.requireNonNull(ticks.delays()));
    ScenarioRun run = ScenarioRun.of(lesson, ticks.topology(), ticks.script(), delays, null);
    byte[] text = EventJson.lines(run.log()).replace("\"0\"", '"' + ID + '"').getBytes(UTF_8);
    return new Run(
        EventLogReader.read(lesson, new ByteArrayInputStream(text)), run.bankSnapshot(0));
  }

  /** Returns a log for each stretch of one branch's events, with a gap in its place. */
  private static List<EventLog> withGaps(EventLog whole) {
    List<EventLog> logs = new ArrayList<>();
    for (Event first : whole.events()) {
      for (Event last : whole.events()) {
        if (last.seq() >= first.seq() && last.process().equals(first.process())) {
          logs.add(without(whole, first, last));
        }
      }
    }
    return logs;
  }

  private static EventLog without(EventLog whole, Event first, Event last) {
    List<Event> events = new ArrayList<>();
    var collector = new Collector(whole.processes(), whole.header().order(), 1_000, events::add);
    for (Event event : whole.events()) {
      if (event.equals(last)) {
        collector.take(new LocalEvent(event.process(), event.at(), new EventDetails.Gap("a kill")));
      } else if (!event.process().equals(first.process())
          || event.seq() < first.seq()
          || event.seq() > last.seq()) {
        collector.take(new LocalEvent(event.process(), event.at(), event.details()));
      }
    }
    collector.finish();
    return new EventLog(whole.header(), events);
  }

  /** Adds the result after {@code resultAt} events, and shows the snapshot after every change. */
  private static SnapshotTrack watch(
      EventLog events, BankSnapshot result, int resultAt, Consumer<SnapshotTrack> check) {
    WatchedLog log = WatchedLog.live(INFO, LogShape.of(events));
    List<Runnable> steps = new ArrayList<>();
    events.events().forEach(event -> steps.add(() -> log.add(event)));
    if (resultAt != NEVER) {
      steps.add(resultAt, () -> log.decided(result));
    }
    for (Runnable step : steps) {
      step.run();
      log.snapshots(1, List::copyOf).forEach(check);
    }
    return log.snapshots(1, List::getFirst);
  }

  @ParameterizedTest
  @CsvSource({
    "marker-rules, 30, 2",
    "recording-starts-late, 26, 2",
    "recording-not-stopped, 34, 4"
  })
  @Tag("long")
  void theTotalIsTheBanksOrThereIsNone(String lesson, long total, long inFlight) throws Exception {
    Run run = run(lesson);
    Consumer<SnapshotTrack> check =
        track -> {
          if (track.isComplete()) {
            assertThat(track.total()).isEqualTo(total);
            assertThat(track.inFlightTotal()).isEqualTo(inFlight);
            assertThat(track.consistent()).isEqualTo(total == 30);
          } else {
            assertThat(track.total()).isNull();
            assertThat(track.consistent()).isNull();
          }
        };
    List<String> statuses = new ArrayList<>();
    for (EventLog log : withGaps(run.log())) {
      for (int resultAt = 0; resultAt <= log.events().size(); resultAt++) {
        assertThat(watch(log, run.result(), resultAt, check).status()).isEqualTo("COMPLETE");
      }
      SnapshotTrack alone = watch(log, run.result(), NEVER, check);
      statuses.add(alone.status());
      assertThat(alone.lacksEvents()).isEqualTo(!alone.isComplete());
      assertThat(alone.slowest() == null).isEqualTo(!alone.isComplete());
      Verdict.Status checked = LogVerifier.of(log).verdicts().getFirst().status();
      if (alone.isComplete()) {
        assertThat(checked)
            .isEqualTo(total == 30 ? Verdict.Status.CONSISTENT : Verdict.Status.INCONSISTENT);
      } else if (total == 30) {
        assertThat(checked).isIn(Verdict.Status.UNPROVEN, Verdict.Status.INCOMPLETE);
      }
      if (checked == Verdict.Status.INCONSISTENT) {
        WatchedLog replay = WatchedLog.ended(INFO, LogShape.of(log), log);
        assertThat(replay.snapshots(1, List::getFirst).consistent()).isFalse();
      }
    }
    assertThat(statuses).containsOnly("COMPLETE", "UNPROVEN");
  }

  private static BankSnapshot numbered(BankSnapshot result, int number) {
    var parts = result.snapshot();
    return new BankSnapshot(
        new SnapshotResult<>(
            new SnapshotId("A", 1, number),
            parts.initiator(),
            parts.status(),
            parts.reason(),
            parts.states(),
            parts.channels(),
            parts.markers()),
        result.expected(),
        result.startedAt(),
        result.took(),
        result.tag());
  }

  @ParameterizedTest
  @CsvSource({"256, true", "257, false"})
  void onlyTheLast256ResultsWaitForTheirEvents(int results, boolean isFirstKept) throws Exception {
    Run run = run("marker-rules");
    WatchedLog log = WatchedLog.live(INFO, LogShape.of(run.log()));
    for (int number = 1; number <= results; number++) {
      log.decided(numbered(run.result(), number));
    }
    var bank = new Collector(run.log().processes(), run.log().header().order(), 10, log::add);
    bank.take(new LocalEvent("A", 1, new EventDetails.RecordState(ID, 10L)));
    assertThat(log.snapshots(1, List::getFirst).isComplete()).isEqualTo(isFirstKept);
  }

  /** A live log of the branches A, B and C. */
  private static final class LiveBank {
    final WatchedLog log;
    private final Collector collector;

    LiveBank() throws Exception {
      EventLog whole = run("marker-rules").log();
      log = WatchedLog.live(INFO, LogShape.of(whole));
      collector = new Collector(whole.processes(), whole.header().order(), 10, log::add);
    }

    void add(String process, long at, EventDetails details) {
      collector.take(new LocalEvent(process, at, details));
    }

    void record(String process, long at, String snapshot) {
      add(process, at, new EventDetails.RecordState(snapshot, 10L));
    }

    void cancel(@Nullable String snapshot) {
      SnapshotId id = snapshot == null ? null : SnapshotId.parse(snapshot);
      log.decided(
          new BankSnapshot(
              new SnapshotResult<>(
                  id,
                  "A",
                  SnapshotStatus.INCOMPLETE,
                  "canceled",
                  new TreeMap<>(),
                  new TreeMap<>(),
                  0),
              30,
              Instant.EPOCH,
              Duration.ZERO,
              0));
    }

    SnapshotTrack track() {
      return log.snapshots(1, List::getFirst);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void aCanceledSnapshotEndsAtItsAbortWheneverItsResultArrives(int resultAt) throws Exception {
    var bank = new LiveBank();
    List<Runnable> steps = new ArrayList<>();
    steps.add(() -> bank.record("A", 1, ID));
    steps.add(() -> bank.record("B", 2, ID));
    steps.add(() -> bank.add("A", 3, new EventDetails.Abort(ID, "canceled")));
    steps.add(resultAt, () -> bank.cancel(ID));
    steps.forEach(Runnable::run);
    bank.record("C", 4, ID);
    assertThat(bank.track().balances()).containsOnlyKeys("A", "B");
    assertThat(bank.track().last()).isEqualTo(3);
    assertThat(bank.log.requests().failure()).isNull();
    assertThat(bank.log.signals(0).signals()).noneMatch(signal -> signal.name().equals("notice"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailedSnapshotWithoutAnAbortEndsAtTheNextRestart(boolean isResultEarly) throws Exception {
    var bank = new LiveBank();
    if (isResultEarly) {
      bank.cancel(ID);
    }
    bank.record("A", 1, ID);
    bank.add("A", 2, new EventDetails.Kill());
    bank.cancel(ID);
    String shown = EventJson.text(bank.track());
    bank.add("A", 3, new EventDetails.Restart(10L));
    bank.record("B", 4, ID);
    assertThat(EventJson.text(bank.track())).isEqualTo(shown);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "A.1.2")
  void aFailureThatIsNotInTheLogLastsUntilTheNextSnapshot(@Nullable String id) throws Exception {
    var bank = new LiveBank();
    bank.record("A", 1, ID);
    bank.cancel(id);
    assertThat(bank.log.requests().failure())
        .isEqualTo(new WatchedLog.Failure("INCOMPLETE", "canceled"));
    bank.record("B", 2, "B.1.1");
    assertThat(bank.log.requests().failure()).isNull();
  }

  @Test
  void aSavedLogEndsBeforeAnOlderRunningSnapshotUnlessItIsStuck() throws Exception {
    var bank = new LiveBank();
    bank.record("A", 1, ID);
    bank.record("B", 2, "B.1.1");
    bank.add("B", 3, new EventDetails.Abort("B.1.1", "too slow"));
    assertThat(bank.log.lastToSave()).isZero();
    bank.log.overdue(List.of(new SnapshotRequest("A", SnapshotId.parse(ID))));
    assertThat(bank.log.lastToSave()).isEqualTo(3);
    bank.log.overdue(List.of());
    bank.record("B", 20_000_000, "B.1.2");
    assertThat(bank.log.lastToSave()).isEqualTo(3);
  }

  @Test
  void theDurationIsTheOneThatTheBankReports() throws Exception {
    Run run = run("marker-rules");
    WatchedLog log = WatchedLog.live(INFO, LogShape.of(run.log()));
    run.log().events().forEach(log::add);
    SnapshotTrack track = log.snapshots(1, List::getFirst);
    assertThat(track.durationMicros()).isPositive();
    log.decided(
        new BankSnapshot(run.result().snapshot(), 30, Instant.EPOCH, Duration.ofMillis(4_700), 0));
    assertThat(track.durationMicros()).isEqualTo(4_700_000);
  }

  @Test
  void aSavedLogEndsBeforeARunningSnapshotUnlessABranchIsDown() throws Exception {
    EventLog whole = run("marker-rules").log();
    WatchedLog log = WatchedLog.live(INFO, LogShape.of(whole));
    for (Event event : whole.events()) {
      log.add(event);
      EventLog saved = new EventLog(whole.header(), log.between(1, log.lastToSave()));
      assertThat(LogVerifier.of(saved).verdicts())
          .allMatch(verdict -> verdict.status() == Verdict.Status.CONSISTENT);
    }
    assertThat(log.lastToSave()).isEqualTo(log.last());

    WatchedLog stuck = WatchedLog.live(INFO, LogShape.of(whole));
    var bank = new Collector(whole.processes(), whole.header().order(), 10, stuck::add);
    bank.take(new LocalEvent("A", 1, new EventDetails.RecordState(ID, 10L)));
    bank.take(new LocalEvent("B", 2, new EventDetails.Kill()));
    assertThat(stuck.lastToSave()).isEqualTo(2);
  }

  @Test
  void aDeadBranchIsNotAskedForANaiveSum() throws Exception {
    EventLog whole = run("marker-rules").log();
    WatchedLog log = WatchedLog.live(INFO, LogShape.of(whole));
    var bank = new Collector(whole.processes(), whole.header().order(), 10, log::add);
    bank.take(new LocalEvent("B", 1, new EventDetails.Kill()));
    assertThat(NaiveSum.of(log.now(), List.of(), 2, 3, 30L)).isNull();
    bank.take(new LocalEvent("B", 4, new EventDetails.Restart(10L)));
    assertThat(NaiveSum.of(log.now(), List.of(), 5, 6, 30L)).isNotNull();
  }

  @Test
  void aSnapshotWaitsForTheBranchesThatAreDownNow() throws Exception {
    EventLog whole = run("marker-rules").log();
    WatchedLog log = WatchedLog.live(INFO, LogShape.of(whole));
    var bank = new Collector(whole.processes(), whole.header().order(), 10, log::add);
    bank.take(new LocalEvent("B", 1, new EventDetails.Kill()));
    bank.take(new LocalEvent("C", 2, new EventDetails.Kill()));
    bank.take(new LocalEvent("A", 3, new EventDetails.RecordState(ID, 10L)));
    SnapshotTrack track = log.snapshots(1, List::getFirst);
    assertThat(track.waitingFor()).containsExactly("B", "C");
    bank.take(new LocalEvent("B", 4, new EventDetails.Restart(10L)));
    assertThat(track.waitingFor()).containsExactly("C");
  }
}
