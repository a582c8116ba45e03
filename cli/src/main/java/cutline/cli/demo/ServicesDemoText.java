package cutline.cli.demo;

import cutline.cli.text.SnapshotText;
import cutline.services.bank.BankState;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

final class ServicesDemoText {

  private ServicesDemoText() {}

  static List<String> opening(int branches, int instances, long total) {
    return List.of(
        "Bank of %d branches · total $%,d · money is always moving".formatted(branches, total),
        "  each with %d instances (in this process) and a PostgreSQL server, linked by Kafka"
            .formatted(instances));
  }

  static List<String> oneByOne(int branches, long balances, long expected) {
    return List.of(
        "Without Cutline, %d separate backups: total %,d  %s"
            .formatted(
                branches,
                balances,
                balances == expected ? "by luck" : verdict(balances, expected)));
  }

  static List<String> lost(int branches, String backup) {
    return List.of(
        "All %d databases deleted while money was moving. Restored from backup %s:"
            .formatted(branches, backup));
  }

  static List<String> state(BankState state, long expected) {
    List<String> lines = new ArrayList<>();
    List<String> branches =
        state.balances().entrySet().stream()
            .map(each -> "%s %,d".formatted(each.getKey(), each.getValue()))
            .toList();
    long balances = state.total() - state.inFlight();
    SnapshotText.addBlock(lines, branches, "balances", BigInteger.valueOf(balances), "");
    SnapshotText.addBlock(lines, List.of(), "in flight", BigInteger.valueOf(state.inFlight()), "");
    SnapshotText.addBlock(
        lines,
        List.of(),
        "total",
        BigInteger.valueOf(state.total()),
        "  " + verdict(state.total(), expected));
    return lines;
  }

  private static String verdict(long total, long expected) {
    return total == expected
        ? "✓ exact"
        : total < expected
            ? "✗ %,d missing".formatted(expected - total)
            : "✗ %,d too many".formatted(total - expected);
  }

  static List<String> end(long total, long expected) {
    return List.of(
        "The services are running again, and money in flight has arrived: total %,d  %s"
            .formatted(total, verdict(total, expected)),
        "For your own services: docs/services.md");
  }
}
