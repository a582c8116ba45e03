package cutline.cli.controller;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.ControllerException;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.FileNames;
import cutline.cli.command.TransportOptions;
import cutline.operations.TransportProtocol;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells the user what to do about branches that the controller can't reach or can't use. */
final class ControllerHints {

  private ControllerHints() {}

  static CommandException addTo(ControllerException e, BankDefinition bank, @Nullable Path tls) {
    String detail = e.detail();
    String hint =
        switch (e.kind()) {
          case UNREACHABLE -> detail == null ? null : howToStart(detail, bank, tls);
          case LOST_STATE ->
              "start this branch with its previous --data or --store. If that data is gone, start all branches with new directories or schemas, and then a new bank from a snapshot (./controller --from ID)";
          case OTHER_SETTINGS ->
              howToStartOver(bank, detail == null ? "delete their data" : detail);
          case CONFLICT -> null;
        };
    return new CommandException(ExitCode.of(e), String.valueOf(e.getMessage()), hint);
  }

  /**
   * Returns a hint if an awaited branch is listed at an address that it doesn't listen on by
   * default. Such a branch may well be running, and then waiting won't help.
   */
  static Optional<String> whileWaiting(
      List<String> awaited, BankDefinition bank, @Nullable Path tls) {
    return bank.members().stream()
        .filter(branch -> awaited.contains(branch.name()) && !isAtDefaultAddress(branch))
        .findFirst()
        .map(branch -> howToStart(branch.name(), bank, tls));
  }

  private static boolean isAtDefaultAddress(Member branch) {
    return branch.host().matches("127\\.0\\.0\\.1|localhost");
  }

  private static String howToStartOver(BankDefinition bank, String deletion) {
    // A bank that starts from a snapshot needs the archive in cutline-data, so that must stay.
    String step =
        bank.origin().isEmpty()
            ? deletion
            : "give each a new directory (./branch --data DIR) or schema";
    return "to resume this bank, use its settings. To start over, stop all branches and %s"
        .formatted(step);
  }

  private static String howToStart(String absent, BankDefinition bank, @Nullable Path tls) {
    Member branch = bank.members().get(bank.names().indexOf(absent));
    String command = "./branch %s %d".formatted(quoted(absent), branch.port());
    if (tls != null) {
      command += " --tls " + quoted(tls.resolveSibling(FileNames.of(absent)).toString());
    } else if (!branch.isLoopback()) {
      command += " --insecure";
    }
    if (branch.isLoopback() && (tls != null || !isAtDefaultAddress(branch))) {
      command += " --bind " + quoted(branch.host());
    }
    command += TransportOptions.option(TransportProtocol.of(bank.order()));
    String risk =
        tls == null && !branch.isLoopback()
            ? " (anyone can then connect; see docs/use/machines.md)"
            : "";
    return "start each branch, as in `%s`%s; if it is already running, compare its --transport and --tls"
        .formatted(command, risk);
  }

  private static String quoted(String word) {
    return word.matches("[\\w.,:/%-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
