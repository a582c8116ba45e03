package cutline.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import cutline.simulation.SeedSearch.Finding;
import cutline.simulation.SeedSearch.Result;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class PlantedBugsTest {

  private static final long MAX_SCHEDULES = 5_000;
  private static final long CHUNK = 10;

  private static final String SNAPSHOT = "[A-E]\\.\\d+\\.\\d+";
  private static final String MESSAGE = "message \\d+ of [A-E]→[A-E] \\(\\$\\d+\\)";

  /** For each bug, a regular expression that matches the description of the broken law. */
  private static final Map<Bug, String> SENTENCES = new EnumMap<>(Bug.class);

  static {
    String notFifo =
        "[A-E] has given up on snapshot "
            + SNAPSHOT
            + ": channel [A-E]→[A-E] is not FIFO: the marker of snapshot "
            + SNAPSHOT
            + " counts \\d+ messages, but \\d+ had arrived";
    String inSnapshot = "in snapshot " + SNAPSHOT + ", ";
    String missing =
        inSnapshot
            + "\\$\\d+ is missing: [A-E] sent it before its own cut, [A-E] received it after its"
            + " own cut \\("
            + MESSAGE
            + "\\)";
    String twice =
        inSnapshot + "\\$\\d+ from [A-E] is counted twice: as in flight and in the balance.*";
    String late =
        inSnapshot
            + "[A-E] counted \\$\\d+ in its balance, but [A-E] sent it after its own cut: [A-E]"
            + " recorded its state too late .*";
    String erased = "snapshot " + SNAPSHOT + " is complete, but [A-E] has erased its ";
    SENTENCES.put(Bug.MARKER_OVERTAKES_MONEY, notFifo);
    String reordered = "[A-E] received the messages from [A-E] out of order: .*";
    SENTENCES.put(
        Bug.FIFO_BROKEN,
        reordered + "|" + inSnapshot + "the messages from [A-E] to [A-E] are duplicated or out .*");
    SENTENCES.put(Bug.BLOCKED_OVERTAKEN, reordered);
    SENTENCES.put(
        Bug.FULL_CHANNEL_STOPS_RECEIVING,
        ".* the world was still busy .*|.* although nothing went wrong .*|.* never received .*");
    SENTENCES.put(Bug.RECORDING_STARTS_LATE, missing);
    SENTENCES.put(Bug.STATE_RECORDED_LATE, twice + "|" + missing);
    SENTENCES.put(
        Bug.RECORDING_NOT_STOPPED,
        inSnapshot
            + "[A-E] counted \\$\\d+ as in flight, but [A-E] sent it after its own cut: [A-E] kept"
            + " recording after the marker .*");
    SENTENCES.put(Bug.RECORDS_AGAIN, missing + "|" + late);
    SENTENCES.put(Bug.CHANNELS_NOT_RECORDED, missing);
    SENTENCES.put(Bug.FIRST_MARKER_COMPLETES, missing);
    SENTENCES.put(Bug.DUPLICATE_MARKER_RECORDS_AGAIN, missing + "|" + late + "|" + erased + "part");
    SENTENCES.put(
        Bug.OUTBOX_COUNTED,
        twice
            + "|"
            + inSnapshot
            + "[A-E] counted \\$\\d+ as in flight, but [A-E] sent it after .*");
    SENTENCES.put(
        Bug.WHITE_COUNT_OFF_BY_ONE,
        "the marker of snapshot "
            + SNAPSHOT
            + " on [A-E]→[A-E] counts \\d+ messages, but [A-E] had sent \\d+ before its cut");
    SENTENCES.put(
        Bug.EMIT_BEFORE_COMMIT,
        "[A-E] was started from an old copy of its state and has closed all connections: .*"
            + "|[A-E] was started with an empty store, .*"
            + "|[A-E] was told that its change is durable, but the change is not");
    SENTENCES.put(Bug.NO_DEDUPLICATION, "[A-E] applied " + MESSAGE + " twice");
    SENTENCES.put(
        Bug.RECORDING_NOT_DURABLE,
        missing + "|everything has settled, but [A-E] never received " + MESSAGE);
    SENTENCES.put(
        Bug.BALANCE_APART_FROM_CURSOR,
        "[A-E] restarted with \\$\\d+, but its last commit had \\$\\d+"
            + "|[A-E] cannot read its store: the log to [A-E] ends at entry \\d+ but should end at entry \\d+");
    SENTENCES.put(
        Bug.ABORT_FORGOTTEN, "all snapshots are decided, but [A-E] is still recording " + SNAPSHOT);
    SENTENCES.put(
        Bug.ID_REUSED,
        "[A-E] used the id "
            + SNAPSHOT
            + " for two snapshots: snapshot \\d+ of [A-E] and, after a restart, snapshot \\d+ of"
            + " [A-E]");
    SENTENCES.put(
        Bug.OUTBOX_NEVER_TRUNCATED, "everything is acknowledged, but [A-E] still keeps entries .*");
    SENTENCES.put(Bug.REPLAY_NOT_FORGOTTEN, "[A-E] applied " + MESSAGE + " twice.*");
    SENTENCES.put(Bug.FAILURES_PUSH_OUT_CUTS, erased + "cut of the keyed state");
    SENTENCES.put(Bug.RESTORE_ERASES_UNDECIDED, erased + "part");
    String confirmed = "[A-E] has confirmed a request on an ";
    SENTENCES.put(Bug.MOVED_STORE_SKIPS_PEERS, confirmed + ".*, at start number 1");
    SENTENCES.put(Bug.START_NOT_CHECKED, confirmed + ".*, at start number [23]");
    SENTENCES.put(
        Bug.ALONE_COUNTS_AS_VERIFIED,
        confirmed + "empty store that has run alone, at start number 1");
  }

  /**
   * Returns the faults to combine with a bug. Bugs that alter frames are never combined with broken
   * connections, because processes compare their logs when they reconnect, and would notice an
   * altered frame before the bug has any effect.
   */
  private static Set<Fault> faults(Bug bug) {
    return switch (bug) {
      case FIFO_BROKEN, MARKER_OVERTAKES_MONEY, ABORT_FORGOTTEN ->
          Fault.parse("delay,slow,clock,concurrent,abort");
      case FULL_CHANNEL_STOPS_RECEIVING -> Fault.parse("backlog");
      default -> Fault.parse("all");
    };
  }

  private static Finding find(Bug bug, ChannelMode channels) {
    SeedSearch search = new SeedSearch(faults(bug), channels, bug::plant);
    @Nullable Finding found = null;
    for (long from = 1; found == null && from <= MAX_SCHEDULES; from += CHUNK) {
      Result result = search.run(from, from + CHUNK - 1, () -> {});
      found = result.first();
    }
    assertThat(found).as("%s within %d schedules", bug, MAX_SCHEDULES).isNotNull();
    return requireNonNull(found);
  }

  @ParameterizedTest
  @EnumSource
  void everyBugIsFoundAndNamed(Bug bug) {
    Finding found = find(bug, ChannelMode.FIFO);
    assertThat(found.broken().sentence()).matches(requireNonNull(SENTENCES.get(bug)));
    Plan plan = Planner.plan(found.seed(), faults(bug), ChannelMode.FIFO);
    assertThat(SimulatedWorld.run(plan, BugInjector.NONE, null).broken()).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void everyBugIsFoundOnNonFifoChannelsToo(Bug bug) {
    Optional<String> reason = bug.cannotShowOn(ChannelMode.NON_FIFO);
    if (reason.isEmpty()) {
      find(bug, ChannelMode.NON_FIFO);
    } else {
      assertThat(reason.get())
          .isEqualTo(bug + " has no effect on non-FIFO channels, which guarantee no order");
      SeedSearch search = new SeedSearch(faults(bug), ChannelMode.NON_FIFO, bug::plant);
      assertThat(search.run(1, 200, () -> {}).first()).isNull();
    }
  }

  /** An invariant sees only one process, so some worlds break a law first. */
  @ParameterizedTest
  @CsvSource({
    "RECORDING_STARTS_LATE, a part contains every message in flight",
    "RECORDING_NOT_DURABLE, a part contains every message in flight",
    "STATE_RECORDED_LATE, a recording has a part unless it has failed",
    "FIRST_MARKER_COMPLETES, a part is finished when its last channel closes",
    "ID_REUSED, an initiator records each of its snapshots until it is decided"
  })
  void invariantsUsuallyFindABugBeforeItBreaksALaw(Bug bug, String claim) {
    List<String> sentences =
        LongStream.rangeClosed(1, MAX_SCHEDULES)
            .mapToObj(seed -> Planner.plan(seed, faults(bug), ChannelMode.FIFO))
            .filter(plan -> SimulatedWorld.run(plan, bug.plant(), null).broken() != null)
            .limit(10)
            .map(plan -> {
              SimulatedWorld world = new SimulatedWorld(plan, bug.plant(), null);
              world.checksInvariants = true;
              return catchThrowableOfType(BrokenLaw.Found.class, world::run).what.sentence();
            })
            .toList();

    assertThat(sentences)
        .filteredOn(sentence -> sentence.endsWith("has a broken invariant: " + claim))
        .hasSizeGreaterThan(sentences.size() / 2);
  }

  @Test
  void aPlanCanBeMinimised() {
    minimisedPlanHasNothingToLeaveOut(Bug.RECORDING_NOT_STOPPED);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("endurance")
  void minimisedPlanHasNothingToLeaveOut(Bug bug) {
    Finding found = find(bug, ChannelMode.FIFO);
    Law law = found.broken().law();
    Plan plan = Planner.plan(found.seed(), faults(bug), ChannelMode.FIFO);
    Plan small = PlanMinimizer.minimize(plan, bug::plant, law);
    assertThat(requireNonNull(SimulatedWorld.run(small, bug.plant(), null).broken()).law())
        .isEqualTo(law);
    assertThat(small.operations().size()).isLessThan(plan.operations().size() / 2);
    assertNothingCanBeLeftOut(small, bug, law);
  }

  private static void assertNothingCanBeLeftOut(Plan small, Bug bug, Law law) {
    for (Operation operation : small.operations()) {
      List<Operation> rest =
          small.operations().stream().filter(other -> !other.equals(operation)).toList();
      @Nullable BrokenLaw violation =
          SimulatedWorld.run(small.with(rest), bug.plant(), null).broken();
      assertThat(violation == null ? null : violation.law())
          .as("without %s", operation)
          .isNotEqualTo(law);
    }
  }

  @Test
  void mostLawsCatchABug() {
    Set<Law> unbroken =
        EnumSet.of(
            Law.CUT_CONSISTENT,
            Law.CHANNEL_STATE_EXACT,
            Law.APPLIED_ONCE,
            Law.MARKER_COUNT_EXACT,
            Law.CHANNEL_COMPLETE,
            Law.DURABLE_BEFORE_SENT,
            Law.SNAPSHOT_RESTORABLE,
            Law.SNAPSHOT_ENDS,
            Law.ID_UNIQUE,
            Law.NO_FALSE_ALARM,
            Law.NO_RECORDING_LEFT,
            Law.MEMORY_BOUNDED);
    for (long seed = 1; seed <= 200 && !unbroken.isEmpty(); seed++) {
      for (Bug bug : Bug.values()) {
        @Nullable BrokenLaw violation =
            SimulatedWorld.run(Planner.plan(seed, faults(bug), ChannelMode.FIFO), bug.plant(), null)
                .broken();
        if (violation != null) {
          unbroken.remove(violation.law());
        }
      }
    }
    assertThat(unbroken).as("laws that have caught no bug").isEmpty();
  }
}
