package cutline.cli.demo;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.console.lesson.Lesson;
import cutline.console.lesson.Lessons;
import cutline.console.log.Command;
import cutline.console.log.Notice;
import cutline.core.ChannelOrder;
import cutline.operations.remote.BankCommands;
import cutline.operations.supervisor.LocalBank;
import cutline.operations.supervisor.MergedBranchLogs;
import cutline.operations.supervisor.Supervisor;
import cutline.simulation.BugInjector;
import cutline.simulation.EventTrace;
import cutline.simulation.SimulatedWorld;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import cutline.trace.EventLogReader;
import cutline.trace.LogHeader;
import cutline.trace.LogVerifier;
import cutline.trace.export.SpaceTimeDiagram;
import cutline.trace.export.SpaceTimeDiagram.Arrow;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Except for the initiator, a process records its state because a message has reached it: the first
 * marker or, if messages can overtake each other, a transfer sent after its sender's cut. This test
 * checks that logs and pictures show this message first.
 */
@Tag("long")
class CutCauseIT {

  private static final int SNAPSHOTS = 5;

  private int causedByTransfer;

  /** Checks all cuts in a log, and returns how many recorded states were caused by a message. */
  private int check(EventLog log, boolean isSimulated) {
    SpaceTimeDiagram diagram =
        SpaceTimeDiagram.of(LogVerifier.of(log), 1, Long.MAX_VALUE, null, isSimulated);
    Map<Long, Integer> columns = new HashMap<>();
    diagram.events().forEach(place -> columns.put(place.event().seq(), place.column()));
    int checked = 0;
    for (SpaceTimeDiagram.DrawnCut cut : diagram.cuts()) {
      String snapshot = cut.verdict().snapshot();
      long first = Collections.min(cut.records().values());
      for (Map.Entry<String, Long> record : cut.records().entrySet()) {
        long seq = record.getValue();
        if (seq != first) {
          Event event = event(log, seq);
          Arrow cause =
              diagram.messages().stream()
                  .filter(message -> message.to().equals(record.getKey()))
                  .filter(message -> isCause(message, snapshot, event))
                  .findFirst()
                  .orElseThrow(() -> new AssertionError("nothing caused " + event));
          Event sent = event(log, requireNonNull(cause.sent()));
          assertThat(columns.get(sent.seq())).isLessThan(columns.get(seq));
          Long end = cause.caused() == null ? cause.received() : cause.caused();
          assertThat(columns.get(requireNonNull(end))).isLessThanOrEqualTo(columns.get(seq));
          assertThat(sent.at()).isLessThanOrEqualTo(event.at());
          int sender = log.processes().number(cause.from());
          assertThat(event.clock().of(sender)).isGreaterThanOrEqualTo(sent.clock().of(sender));
          causedByTransfer += cause.amount() == null ? 0 : 1;
          checked++;
        }
      }
    }
    return checked;
  }

  private static Event event(EventLog log, long seq) {
    return log.events().get(Math.toIntExact(seq - 1));
  }

  private static boolean isCause(Arrow message, String snapshot, Event record) {
    EventDetails.Cause transfer = record.details().cause();
    Long received = message.received();
    return transfer != null
        ? transfer.equals(new EventDetails.Cause(message.from(), message.message()))
        : snapshot.equals(message.snapshot()) && received != null && received < record.seq();
  }

  @Test
  void inLessons() {
    int checked = 0;
    for (Lesson lesson : new Lessons().all()) {
      checked += check(lesson.run().log(), true);
    }
    assertThat(checked).isGreaterThan(20);
  }

  @Test
  void inARecordedBank() throws Exception {
    try (InputStream in = Files.newInputStream(Path.of("../teaching/scenarios/bank.ndjson"))) {
      assertThat(check(EventLogReader.read("bank.ndjson", in), false)).isGreaterThan(5);
    }
  }

  @ParameterizedTest
  @EnumSource(ChannelMode.class)
  void inSimulatedBanks(ChannelMode channels) {
    int checked = 0;
    for (long seed = 1; seed <= 50; seed++) {
      Set<Fault> faults = EnumSet.of(Fault.DELAY, Fault.REORDER, Fault.SLOW, Fault.CONCURRENT);
      Plan plan = Planner.plan(seed, faults, channels);
      EventTrace trace = new EventTrace(null, plan);
      SimulatedWorld.run(plan, BugInjector.NONE, trace);
      checked += check(trace.log(), false);
    }
    assertThat(checked).isGreaterThan(50);
    assertThat(causedByTransfer > 0).isEqualTo(channels != ChannelMode.FIFO);
  }

  @ParameterizedTest
  @EnumSource(ChannelOrder.class)
  void inLiveBanks(ChannelOrder order) throws Exception {
    TrafficSettings busy =
        TrafficSettings.irregular(
            Duration.ofMillis(5), new DurationRange(Duration.ZERO, Duration.ofMillis(20)), 100, 7);
    BankDefinition definition =
        BankDefinition.ofBranches(4_000, LocalBank.members(3), busy).withOrder(order);
    LogHeader header = definition.address().logHeader();
    List<Event> events = new ArrayList<>();
    List<BankSnapshot> taken = Collections.synchronizedList(new ArrayList<>());
    BankCommands.Listener listener =
        new BankCommands.Listener() {
          @Override
          public void notice(Notice notice) {}

          @Override
          public void ended(BankSnapshot snapshot, Set<String> waitedFor) {
            taken.add(snapshot);
          }
        };
    try (MergedBranchLogs logs = new MergedBranchLogs(header, events::add, _ -> {}, () -> {});
        LocalBank bank =
            new LocalBank(
                definition, Program.command(), MergedBranchLogs.OPTIONS, logs::follow, false)) {
      bank.initBranches();
      try (Supervisor supervisor = new Supervisor(bank, SocketBank.TIMEOUT, listener)) {
        BankCommands commands = supervisor.commands();
        await()
            .atMost(SocketBank.TIMEOUT)
            .pollInterval(Duration.ofMillis(200))
            .until(() ->
                commands.submit(new Command(Command.Kind.SNAPSHOT, null, null))
                    && taken.size() >= SNAPSHOTS);
      }
    }
    taken.subList(0, SNAPSHOTS).forEach(SocketBank::assertExact);
    assertThat(check(new EventLog(header, events), false)).isGreaterThanOrEqualTo(SNAPSHOTS * 2);
  }
}
