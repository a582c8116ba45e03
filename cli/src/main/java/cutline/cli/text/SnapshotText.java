package cutline.cli.text;

import cutline.bank.archive.SnapshotJson;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.Channel;
import cutline.core.SnapshotResult;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats a snapshot for the terminal, in the layout of the controller or of the clients. */
public final class SnapshotText {

  private static final int DETAILS_WIDTH = 56;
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
        "Snapshot %s from %s took %s and %,d markers"
            .formatted(
                snapshot.id(),
                snapshot.initiator(),
                Formats.took(bankSnapshot.took()),
                snapshot.markers()));
    int width = dollars(bankSnapshot.total()).length();
    lines.addAll(rows("balances", bankSnapshot.balanceTotal(), width, balances(snapshot.states())));
    List<String> channels = new ArrayList<>();
    snapshot.channels().forEach((channel, transfers) -> channels.add(inFlight(channel, transfers)));
    lines.addAll(rows("in flight", bankSnapshot.inFlightTotal(), width, channels));
    lines.addAll(rows("total", bankSnapshot.total(), width, List.of(verdict(bankSnapshot))));
    return List.copyOf(lines);
  }

  public static List<String> ofClients(BankSnapshot bankSnapshot) {
    SnapshotResult<BranchState, Transfer> snapshot = bankSnapshot.snapshot();
    if (!snapshot.isComplete()) {
      return List.of(incomplete(snapshot));
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Snapshot %s from Client %s took %s"
            .formatted(snapshot.id(), snapshot.initiator(), Formats.took(bankSnapshot.took())));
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
    return List.copyOf(lines);
  }

  private static String incomplete(SnapshotResult<BranchState, Transfer> snapshot) {
    String reason = String.valueOf(snapshot.reason());
    return "Snapshot %s%s. No total."
        .formatted(
            snapshot.id() == null ? "" : snapshot.id() + "  ",
            reason.startsWith(BankSnapshot.CANCELED) ? reason : snapshot.status() + ": " + reason);
  }

  private static String verdict(BankSnapshot snapshot) {
    return snapshot.violation().map(violation -> "✗ " + violation).orElse("✓ exact");
  }

  /** Returns a named sum, with its details in a column beside it. */
  private static List<String> rows(String name, BigInteger sum, int width, List<String> details) {
    String amount = dollars(sum);
    String head = "  %-9s  %s%s".formatted(name, " ".repeat(width - amount.length()), amount);
    List<String> rows = new ArrayList<>();
    for (String detail : details) {
      rows.add((rows.isEmpty() ? head : " ".repeat(head.length())) + "  " + detail);
    }
    return rows.isEmpty() ? List.of(head) : rows;
  }

  private static List<String> balances(Map<String, BranchState> states) {
    List<String> rows = new ArrayList<>();
    states.forEach((name, state) -> {
      String item = name + " has " + dollars(state.balance());
      boolean fits = !rows.isEmpty() && (rows.getLast() + ", " + item).length() <= DETAILS_WIDTH;
      rows.add(fits ? rows.removeLast() + ", " + item : item);
    });
    return rows;
  }

  private static String inFlight(Channel channel, List<Transfer> transfers) {
    String sum =
        "%s from %s to %s"
            .formatted(dollars(BankSnapshot.sum(transfers)), channel.from(), channel.to());
    if (transfers.size() == 1) {
      return sum;
    }
    if (transfers.size() > MAX_AMOUNTS) {
      return "%s (%,d transfers)".formatted(sum, transfers.size());
    }
    List<String> amounts = transfers.stream().map(each -> dollars(each.amount())).toList();
    return "%s (%d transfers: %s)".formatted(sum, amounts.size(), String.join(", ", amounts));
  }

  private static String dollars(Number amount) {
    return String.format(Locale.ROOT, "$%,d", amount);
  }
}
