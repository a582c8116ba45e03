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
    if (branch.isLoopback()
        && (tls != null || !branch.host().matches("127\\.0\\.0\\.1|localhost"))) {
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
