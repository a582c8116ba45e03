package cutline.cli.demo;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.controller.ControllerException;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.DependencyLog;
import cutline.cli.command.Interrupts;
import cutline.cli.snapshots.ArchiveOptions;
import cutline.cli.snapshots.SnapshotTally;
import cutline.cli.terminal.Colors;
import cutline.cli.terminal.Prompt;
import cutline.cli.text.Formats;
import cutline.console.log.Notice;
import cutline.console.log.SnapshotRequest;
import cutline.console.log.WatchedLog;
import cutline.operations.remote.BankCommands;
import cutline.operations.remote.CommandText;
import cutline.operations.supervisor.LocalBank;
import cutline.operations.supervisor.Supervisor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the interactive demo: passes the user's commands to a {@link LocalBank}, and prints the
 * results.
 */
final class Demo implements BankCommands.Listener {

  /** How long a snapshot waits for a dead branch, unless the user cancels it. */
  private static final Duration MAX_WAIT = Duration.ofDays(1);

  private final LocalBank bank;
  private final @Nullable Prompt prompt;
  private final Colors colors;
  private final WatchedLog log;
  private final SnapshotArchiver archiver;
  private final SnapshotTally tally = new SnapshotTally();

  Demo(
      LocalBank bank,
      @Nullable Prompt prompt,
      Colors colors,
      WatchedLog log,
      ArchiveOptions archive) {
    this.bank = bank;
    this.prompt = prompt;
    this.colors = colors;
    this.log = log;
    this.archiver = archive.archiver(this::printText);
  }

  Supervisor acceptCommands() {
    bank.onNotice(this::printText);
    Supervisor supervisor = new Supervisor(bank, MAX_WAIT, this);
    log.setCommandHandler(supervisor.commands());
    return supervisor;
  }

  /**
   * Carries out the user's commands until the user quits. Returns the exit code.
   *
   * @param commandToRepeat the command line that reproduces the run
   */
  int runPrompt(Interrupts interrupts, List<String> head, String commandToRepeat)
      throws ControllerException, InterruptedException {
    DependencyLog.to(this::printHere);
    print(head.subList(0, 1));
    bank.initBranches();
    print(head.subList(1, head.size()));
    print(DemoText.opening(bank.definition()));
    print(List.of(DemoText.KEYS));
    boolean interrupted = false;
    try (Supervisor supervisor = acceptCommands()) {
      BankCommands commands = supervisor.commands();
      try {
        readCommands(commands);
      } catch (InterruptedException e) {
        interrupts.typed();
        interrupted = true;
      }
      commands.finish();
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (!tally.isEmpty()) {
      print(List.of("Reproduce: " + commandToRepeat));
    }
    return interrupted ? tally.exitCode(interrupts.exitCode()) : tally.exitCode();
  }

  private void readCommands(BankCommands commands) throws InterruptedException {
    Prompt reader = Objects.requireNonNull(prompt);
    for (String line = reader.readLine(); line != null; line = reader.readLine()) {
      String typed = line.strip();
      if (typed.matches("(?i)(q|quit|exit)( .*)?")) {
        return;
      }
      if (!typed.isEmpty() && !commands.enqueue(() -> execute(commands, typed))) {
        printHere("Too many commands are waiting.");
      }
    }
  }

  private void execute(BankCommands commands, String line) throws InterruptedException {
    if (line.matches("(?i)([?]|h|help)( .*)?")) {
      print(DemoText.HELP);
      return;
    }
    Notice notice;
    try {
      notice =
          commands.carryOut(
              CommandText.parse(line, bank.definition().names(), commands.isPaused()));
    } catch (IllegalArgumentException e) {
      printHere(String.valueOf(e.getMessage()));
      return;
    }
    if (notice != null) {
      printText(notice.text());
    }
  }

  /** Prints text that concerns only the terminal, and would puzzle the page's users. */
  private void printHere(String text) {
    print(text.lines().toList());
  }

  private void printText(String text) {
    notice(Notice.of(text));
  }

  private void print(List<String> lines) {
    if (prompt == null) {
      lines.forEach(System.err::println);
    } else if (!lines.isEmpty()) {
      int width = prompt.width();
      prompt.print(
          lines.stream()
              .flatMap(line -> Formats.wrapped(line, width).stream())
              .map(line -> DemoText.colored(line, colors))
              .collect(Collectors.joining("\n")));
    }
  }

  @Override
  public void notice(Notice notice) {
    log.notice(notice);
    print(DemoText.lines(notice));
  }

  /** The page shows a wait for as long as it lasts. A notice there would outlive it. */
  @Override
  public void waiting(Notice notice) {
    print(DemoText.lines(notice));
  }

  @Override
  public void progress(List<BankCommands.SlowSnapshot> snapshots) {
    if (prompt != null) {
      prompt.showBelow(
          colors.faint(
              snapshots.stream().map(DemoText::progress).collect(Collectors.joining("\n"))));
    }
  }

  @Override
  public void overdue(List<SnapshotRequest> requests) {
    log.overdue(requests);
  }

  @Override
  public void ended(BankSnapshot snapshot, Set<String> waitedFor) {
    tally.add(snapshot);
    keep(snapshot);
    SequencedMap<String, Duration> dead = new TreeMap<>();
    waitedFor.forEach(branch -> dead.put(branch, bank.lastAbsence(branch)));
    print(DemoText.afterWait(snapshot, dead));
  }

  void keep(BankSnapshot snapshot) {
    log.decided(snapshot);
    archiver.keep(bank.definition(), snapshot);
  }
}
