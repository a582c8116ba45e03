package cutline.cli.demo;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.bank.config.BankDefinition;
import cutline.bank.controller.BankConnection;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.console.log.Command;
import cutline.console.log.Notice;
import cutline.console.log.SnapshotRequest;
import cutline.operations.RunningBanks;
import cutline.operations.remote.BankCommands;
import cutline.operations.remote.BankConnector;
import cutline.operations.remote.CommandText;
import cutline.operations.supervisor.LocalBank;
import cutline.operations.supervisor.MergedBranchLogs;
import cutline.operations.supervisor.Supervisor;
import cutline.trace.Event;
import cutline.trace.EventLog;
import cutline.trace.LogHeader;
import cutline.trace.LogVerifier;
import cutline.trace.Verdict;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LocalBankIT implements BankCommands.Listener {

  private static final TrafficSettings BUSY =
      TrafficSettings.irregular(
          Duration.ofMillis(10), new DurationRange(Duration.ZERO, Duration.ofMillis(200)), 100, 7);

  private final List<Event> events = Collections.synchronizedList(new ArrayList<>());
  private final Queue<String> notices = new ConcurrentLinkedQueue<>();
  private volatile List<SnapshotRequest> overdue = List.of();

  /** Maps each finished snapshot to the members that delayed it. */
  private final Map<BankSnapshot, Set<String>> taken = new ConcurrentHashMap<>();

  @Override
  public void notice(Notice notice) {
    notices.add(notice.text());
  }

  @Override
  public void overdue(List<SnapshotRequest> requests) {
    overdue = requests;
  }

  @Override
  public void ended(BankSnapshot snapshot, Set<String> waitedFor) {
    if (snapshot.snapshot().id() == null) {
      return;
    }
    SocketBank.assertExact(snapshot);
    taken.put(snapshot, waitedFor);
  }

  private void awaitSnapshots(int count) {
    await().atMost(SocketBank.TIMEOUT).until(() -> taken.size() == count);
  }

  private static String type(BankCommands commands, String line) throws InterruptedException {
    Command command = CommandText.parse(line, List.of("A", "B"), commands.isPaused());
    Notice notice = commands.carryOut(command);
    return notice == null ? "" : notice.text();
  }

  /** On Linux, a socket that listens on all addresses would also answer at 127.0.0.2. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void staysOnLoopbackWithTls() throws Exception {
    BankDefinition definition = BankDefinition.ofBranches(1_000, LocalBank.members(1), BUSY);
    try (LocalBank _ = new LocalBank(definition, Program.command(), List.of(), _ -> {}, true)) {
      int port = definition.members().getFirst().port();
      new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close();
      assertThatThrownBy(() -> new Socket(InetAddress.ofLiteral("127.0.0.2"), port).close())
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void carriesOutCommandsAndLogsConsistentSnapshots() throws Exception {
    BankDefinition definition = BankDefinition.ofBranches(2_000, LocalBank.members(2), BUSY);
    LogHeader header = definition.address().logHeader();
    try (MergedBranchLogs logs = new MergedBranchLogs(header, events::add, notices::add, () -> {});
        LocalBank bank =
            new LocalBank(
                definition, Program.command(), MergedBranchLogs.OPTIONS, logs::follow, false)) {
      bank.initBranches();
      bank.onNotice(notices::add);
      try (Supervisor supervisor = new Supervisor(bank, SocketBank.TIMEOUT, this)) {
        BankCommands commands = supervisor.commands();
        assertThat(type(commands, "s")).isEmpty();
        awaitSnapshots(1);
        awaitProven(header, 1);
        assertThat(type(commands, "c"))
            .startsWith("No snapshot that you have started here is running.");
        assertThat(type(commands, "k B"))
            .isEqualTo("B killed. Money in flight to or from B waits until it restarts.");
        assertThat(type(commands, "k B")).isEqualTo("B is already dead");
        assertThat(type(commands, "s B")).isEqualTo("B can't initiate a snapshot (killed)");
        assertThat(type(commands, "n")).contains("✗ no balance from B (killed)");
        assertThat(type(commands, "b A.1.1"))
            .isEqualTo("All branches must take part in a restore: restart B first");
        assertThat(type(commands, "s")).isEmpty();
        await()
            .atMost(SocketBank.TIMEOUT)
            .until(() -> notices.contains("Snapshot A.1.2 is waiting for B (killed)"));
        assertThat(new RunningBanks().list())
            .anyMatch(each -> each.bank().equals(definition.address()));
        assertThat(type(commands, "restart b"))
            .matches("B recovered its balance and its transfers in flight\\.");
        assertThat(type(commands, "restart B")).isEqualTo("B is running");
        assertThatThrownBy(() -> type(commands, "kill Z")).hasMessage("No branch Z. Branches: A B");
        awaitSnapshots(2);
        assertThat(taken.values()).containsExactlyInAnyOrder(Set.of(), Set.of("B"));
        assertThat(type(commands, "p")).startsWith("Paused: ");
        assertThat(type(commands, "p")).isEqualTo("Resumed.");
        assertThat(type(commands, "b A.1.9")).startsWith("The snapshot was not restored: ");
        assertThat(type(commands, "s B")).isEmpty();
        commands.finish();
        assertThat(taken).hasSize(3);
        awaitProven(header, 3);
        assertThat(type(commands, "b A.1.1")).startsWith("Restored snapshot A.1.1; ");
      }
      ProcessHandle.current().children().findFirst().orElseThrow().destroyForcibly();
      await()
          .atMost(SocketBank.TIMEOUT)
          .until(() ->
              notices.stream()
                  .anyMatch(line -> line.matches("[AB] stopped unexpectedly" + " \\(signal 9\\)")));
    }
    assertThat(ProcessHandle.current().children()).isEmpty();
  }

  @Test
  void aRestartedBranchPaysOnlyIfTheBankIsNotPaused() throws Exception {
    BankDefinition definition = BankDefinition.ofBranches(2_000, LocalBank.members(2), BUSY);
    try (LocalBank bank = new LocalBank(definition, Program.command(), List.of(), _ -> {}, false);
        Supervisor supervisor = new Supervisor(bank, SocketBank.TIMEOUT, this)) {
      bank.initBranches();
      for (String line : List.of("p", "k B", "r B")) {
        type(supervisor.commands(), line);
      }
      try (BankConnection connection = bank.connect(SocketBank.TIMEOUT)) {
        assertThat(sentByB(connection)).isZero();
        type(supervisor.commands(), "p");
        await().atMost(SocketBank.TIMEOUT).pollInSameThread().until(() -> sentByB(connection) > 0);
      }
      type(supervisor.commands(), "p");
      type(supervisor.commands(), "k B");
      bank.start("B", true); // A restart that has timed out leaves this state.
      type(supervisor.commands(), "p");
      type(supervisor.commands(), "r B");
      try (BankConnection connection = bank.connect(SocketBank.TIMEOUT)) {
        long sent = sentByB(connection);
        await()
            .atMost(SocketBank.TIMEOUT)
            .pollInSameThread()
            .until(() -> sentByB(connection) > sent);
      }
    }
  }

  @Test
  void aBranchThatStartsLateIsNoticedAndHoldsUpNoCommand(@TempDir Path directory) throws Exception {
    Path gate = directory.resolve("gate");
    String script = "while [ -e \"$0\" ]; do sleep 0.1; done; exec \"$@\"";
    List<String> program = new ArrayList<>(List.of("sh", "-c", script, gate.toString()));
    program.addAll(Program.command());
    BankDefinition definition = BankDefinition.ofBranches(2_000, LocalBank.members(2), BUSY);
    try (LocalBank bank = new LocalBank(definition, program, List.of(), _ -> {}, false);
        Supervisor supervisor = new Supervisor(bank, Duration.ofMillis(100), this)) {
      bank.initBranches();
      type(supervisor.commands(), "k B");
      Files.createFile(gate);
      assertThat(type(supervisor.commands(), "r B")).contains("B is still starting");
      Files.delete(gate);
      await()
          .atMost(SocketBank.TIMEOUT)
          .until(() -> notices.stream().anyMatch(text -> text.startsWith("B recovered")));
      assertThat(bank.absent()).isEmpty();
    }
  }

  @Test
  void aRequestToABranchThatDiesBeforeItAnswersIsReportedAsWaiting() throws Exception {
    BankDefinition definition = BankDefinition.ofBranches(1_000, LocalBank.members(1), BUSY);
    try (LocalBank bank = new LocalBank(definition, Program.command(), List.of(), _ -> {}, false)) {
      bank.initBranches();
      BankConnector killing =
          new BankConnector() {
            @Override
            public BankConnection connect(Duration timeout) {
              assertThatCode(() -> bank.kill("A")).doesNotThrowAnyException();
              return bank.connect(timeout);
            }

            @Override
            public BankConnection connectPresent(Duration timeout) {
              return bank.connectPresent(timeout);
            }

            @Override
            public SequencedMap<String, String> absent() {
              return bank.absent();
            }
          };
      try (var commands =
          new BankCommands(definition.address(), killing, null, Duration.ofDays(1), this)) {
        type(commands, "s");
        await().atMost(SocketBank.TIMEOUT).until(() -> !overdue.isEmpty());
        assertThat(overdue).containsExactly(new SnapshotRequest("A", null));
        assertThat(notices).containsExactly("The snapshot is waiting for A (killed)");
        type(commands, "c");
        await().atMost(SocketBank.TIMEOUT).until(() -> overdue.isEmpty());
      }
    }
  }

  private static long sentByB(BankConnection connection) throws InterruptedException {
    return requireNonNull(connection.statuses(SocketBank.TIMEOUT, false).get("B")).getSent();
  }

  /**
   * Waits until the log contains this many snapshots, none of them inconsistent. Some can't be
   * proven consistent, because a killed branch leaves a gap in the log.
   */
  private void awaitProven(LogHeader header, int snapshots) {
    await().atMost(SocketBank.TIMEOUT).untilAsserted(() -> assertProven(header, snapshots));
  }

  private void assertProven(LogHeader header, int snapshots) {
    LogVerifier verification = LogVerifier.of(new EventLog(header, List.copyOf(events)));
    assertThat(verification.violations()).isEmpty();
    assertThat(verification.verdicts())
        .hasSize(snapshots)
        .allMatch(verdict ->
            verdict.status() == Verdict.Status.CONSISTENT
                || verdict.status() == Verdict.Status.UNPROVEN)
        .anyMatch(verdict -> verdict.status() == Verdict.Status.CONSISTENT);
  }
}
