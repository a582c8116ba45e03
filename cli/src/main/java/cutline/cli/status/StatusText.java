package cutline.cli.status;

import cutline.bank.config.Member;
import cutline.bank.wire.Status;
import cutline.cli.command.HostPort;
import cutline.cli.terminal.Colors;
import cutline.cli.text.Formats;
import cutline.cli.text.TextTable;
import cutline.operations.TransportProtocol;
import cutline.operations.remote.BankStatus;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** Formats the table that {@code cutline status} prints, with one row for each member. */
final class StatusText {

  private static final List<String> HEADINGS =
      List.of(
          "member", "address", "state", "balance", "sent", "received", "connected", "recording");
  private static final int FIGURES = HEADINGS.indexOf("balance");

  private StatusText() {}

  static List<String> lines(BankStatus status, Colors colors) {
    List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
    status.bank().members().forEach(member -> rows.add(row(member, status, colors)));
    List<String> lines = new ArrayList<>();
    lines.add(
        "Bank of %s · total $%,d".formatted(Formats.members(status.bank()), status.bank().total()));
    TextTable.lines(rows, FIGURES).forEach(line -> lines.add("  " + line));
    lines.set(1, colors.faint(lines.get(1)));
    status
        .statuses()
        .forEach((name, reply) -> {
          if (reply.getCheck() == Status.Check.STALE) {
            lines.add(
                colors.bad(
                    name + " lacks its latest state, so its balance may be wrong; see its log"));
          }
          int blocked = BankStatus.blocked(reply);
          if (blocked > 0) {
            lines.add(
                colors.bad(
                    "%s has blocked %,d transfer%s; see its log"
                        .formatted(name, blocked, blocked == 1 ? "" : "s")));
          }
        });
    lines.add(sum(status));
    return lines;
  }

  private static List<String> row(Member member, BankStatus status, Colors colors) {
    String address =
        TransportProtocol.of(status.bank().order()).at(HostPort.text(member.host(), member.port()));
    Status reply = status.statuses().get(member.name());
    if (reply == null) {
      String reason = status.reasons().get(member.name());
      return List.of(member.name(), address, colors.bad("not reachable (%s)".formatted(reason)));
    }
    return List.of(
        member.name(),
        address,
        state(reply, colors),
        Formats.number(reply.getBalance()),
        Formats.number(reply.getSent()),
        Formats.number(reply.getReceived()),
        BankStatus.connected(reply) + "/" + reply.getPeersCount(),
        String.valueOf(reply.getOpenCount()));
  }

  private static String state(Status reply, Colors colors) {
    String state = BankStatus.state(reply);
    return switch (reply.getCheck()) {
      case PASSED, UNREPORTED ->
          state.equals("started") ? colors.good(state) : colors.notable(state);
      case STALE -> colors.bad("stale");
      case WAITING, UNRECOGNIZED -> colors.notable("waiting for peers");
    };
  }

  private static String sum(BankStatus status) {
    BigInteger balances =
        status.statuses().values().stream()
            .map(reply -> BigInteger.valueOf(reply.getBalance()))
            .reduce(BigInteger.ZERO, BigInteger::add);
    BigInteger total = BigInteger.valueOf(status.bank().total());
    String sum = "balances add up to $%,d of $%,d".formatted(balances, total);
    if (!status.reasons().isEmpty()) {
      return "%s, without %s".formatted(sum, String.join(", ", status.reasons().keySet()));
    }
    if (balances.equals(total)) {
      return sum;
    }
    return ("%s: %sthe members answered at different times;"
            + " for an exact total, run `./cutline snapshot`")
        .formatted(sum, balances.compareTo(total) < 0 ? "the rest is in flight, or " : "");
  }
}
