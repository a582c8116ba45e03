package cutline.cli.text;

import cutline.bank.SnapshotJson;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.SnapshotResult;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

public final class SnapshotText {

  private static final int LEFT = 38;
  private static final int MAX_AMOUNTS = 3;

  private SnapshotText() {}

  public static String of(BankSnapshot snapshot, boolean json) {
    return json ? SnapshotJson.line(snapshot) : String.join("\n", lines(snapshot));
  }

  public static List<String> lines(BankSnapshot bankSnapshot) {
    SnapshotResult<BranchState, Transfer> snapshot = bankSnapshot.snapshot();
    if (!snapshot.isComplete()) {
      return List.of(incomplete(snapshot));
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Snapshot %s from %s   markers %d   %s"
            .formatted(
                snapshot.id(),
                snapshot.initiator(),
                snapshot.markers(),
                Figures.took(bankSnapshot.took())));
    addBlock(
        lines,
        snapshot.states().entrySet().stream()
            .map(state ->
                "%s %s".formatted(state.getKey(), Figures.number(state.getValue().balance())))
            .toList(),
        "balances",
        bankSnapshot.balanceTotal(),
        "");
    addBlock(
        lines,
        snapshot.channels().entrySet().stream()
            .map(channel -> "%s %s".formatted(channel.getKey(), amounts(channel.getValue())))
            .toList(),
        "in flight",
        bankSnapshot.inFlightTotal(),
        "");
    addBlock(lines, List.of(), "total", bankSnapshot.total(), "  " + verdict(bankSnapshot));
    return lines;
  }

  public static List<String> ofClients(BankSnapshot bankSnapshot) {
    SnapshotResult<BranchState, Transfer> snapshot = bankSnapshot.snapshot();
    if (!snapshot.isComplete()) {
      return List.of(incomplete(snapshot));
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Snapshot %s from Client %s   %s"
            .formatted(snapshot.id(), snapshot.initiator(), Figures.took(bankSnapshot.took())));
    lines.add(
        snapshot.states().entrySet().stream()
            .map(state -> "Client %s: $%,d".formatted(state.getKey(), state.getValue().balance()))
            .collect(Collectors.joining("  ")));
    snapshot
        .channels()
        .forEach((channel, transfers) ->
            transfers.forEach(transfer ->
                lines.add(
                    "$%,d is being sent from Client %s to Client %s"
                        .formatted(transfer.amount(), channel.from(), channel.to()))));
    lines.add(
        "Balances: $%,d  On the fly: $%,d"
            .formatted(bankSnapshot.balanceTotal(), bankSnapshot.inFlightTotal()));
    lines.add(
        "Total: $%,d of $%,d %s"
            .formatted(bankSnapshot.total(), bankSnapshot.expected(), verdict(bankSnapshot)));
    return lines;
  }

  private static String incomplete(SnapshotResult<BranchState, Transfer> snapshot) {
    return "Snapshot %s%s: %s. No total."
        .formatted(
            snapshot.id() == null ? "" : snapshot.id() + "  ",
            snapshot.status(),
            snapshot.reason());
  }

  private static String verdict(BankSnapshot snapshot) {
    return snapshot.violation().map(violation -> "✗ " + violation).orElse("✓ exact");
  }

  public static void addBlock(
      List<String> lines, List<String> items, String name, BigInteger sum, String verdict) {
    StringBuilder line = new StringBuilder();
    for (String item : items) {
      if (!line.isEmpty() && line.length() + 3 + item.length() > LEFT) {
        lines.add("  " + line);
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : "   ").append(item);
    }
    String padding = " ".repeat(Math.max(1, LEFT + 1 - line.length()));
    lines.add("  %s%s%-9s %7s%s".formatted(line, padding, name, Figures.number(sum), verdict));
  }

  private static String amounts(List<Transfer> transfers) {
    if (transfers.size() <= MAX_AMOUNTS) {
      return String.join(
          "+", transfers.stream().map(transfer -> Figures.number(transfer.amount())).toList());
    }
    return "%s in %d".formatted(Figures.number(BankSnapshot.sum(transfers)), transfers.size());
  }
}
