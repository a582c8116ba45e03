package cutline.cli.demo;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.terminal.Colors;
import cutline.cli.terminal.ProgressBar;
import cutline.cli.text.Formats;
import cutline.cli.text.SnapshotText;
import cutline.console.log.Command;
import cutline.console.log.Notice;
import cutline.operations.remote.BankCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lines that the demo prints: its help, the opening balances, and notes on slow snapshots. */
final class DemoText {

  static final String KEYS =
      "Keys + Enter: s snapshot  n naive  k kill  r restart  b restore  ? help  q quit";

  static final List<String> HELP =
      List.of(
          " s [NAME]  take a snapshot, initiated by NAME (default: each branch in turn)",
          " c         cancel a snapshot that is waiting for a dead branch",
          " n         just add up the balances, asking one branch after another",
          " b ID      restore a snapshot, with the money that was in flight then",
          " k NAME    kill a branch's process, like kill -9",
          " r NAME    restart a killed branch",
          " p         pause or resume the transfers",
          " q         quit (also Ctrl-D and Ctrl-C)");

  private static final int WIDTH = 80;
  private static final Pattern VERDICT = Pattern.compile("✓ exact|✗.*");

  private DemoText() {}

  static List<String> opening(BankDefinition bank) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String name : bank.names()) {
      line.append(" %s $%,d  ".formatted(name, bank.share(name)));
      if (line.length() > WIDTH - 20) {
        lines.add(line.toString().stripTrailing());
        line.setLength(0);
      }
    }
    lines.add(line + " in flight $0");
    return lines;
  }

  /**
   * Returns the lines to print in the terminal. There are none if a command from the web page has
   * failed, because the page itself shows the failure.
   */
  static List<String> lines(Notice notice) {
    Command command = notice.command();
    if (command == null || command.kind() == Command.Kind.NAIVE) {
      return notice.text().lines().toList();
    }
    return notice.done() ? List.of("From the page: " + notice.text()) : List.of();
  }

  /**
   * {@code dead} contains the branches that delayed the snapshot, and how long each of them was
   * dead.
   */
  static List<String> afterWait(BankSnapshot snapshot, SequencedMap<String, Duration> dead) {
    if (dead.isEmpty() || !snapshot.snapshot().isComplete() || snapshot.isInconsistent()) {
      return SnapshotText.lines(snapshot);
    }
    List<String> waits = new ArrayList<>();
    dead.forEach((branch, time) ->
        waits.add("%s was dead for %d s".formatted(branch, Math.max(1, time.toSeconds()))));
    return List.of(
        "Snapshot %s  total $%s ✓ exact   (%s)"
            .formatted(
                snapshot.snapshot().id(),
                Formats.number(snapshot.total()),
                String.join(", ", waits)));
  }

  static String colored(String line, Colors colors) {
    if (line.equals(KEYS)) {
      return colors.faint(line);
    }
    return VERDICT
        .matcher(line)
        .replaceAll(verdict ->
            Matcher.quoteReplacement(
                verdict.group().startsWith("✓")
                    ? colors.good(verdict.group())
                    : colors.bad(verdict.group())));
  }

  static String progress(BankCommands.SlowSnapshot slow) {
    String bar =
        ProgressBar.text("markers", slow.arrived(), slow.markers(), slow.elapsed().toNanos());
    return "Snapshot %s from %s   %s".formatted(slow.id(), slow.id().initiator(), bar);
  }
}
