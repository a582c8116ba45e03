package cutline.cli.controller;

import cutline.bank.BankAddress;
import cutline.bank.ControllerException;
import cutline.bank.config.Member;
import cutline.cli.command.FileNames;
import cutline.cli.command.TransportOptions;
import cutline.operations.TransportProtocol;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells the user which command starts a branch so that this controller can reach it. */
final class StartAdvice {

  private StartAdvice() {}

  static ControllerException addTo(ControllerException e, BankAddress bank, @Nullable Path tls) {
    String absent = e.absent();
    if (absent == null) {
      return e;
    }
    Member branch = bank.members().get(bank.names().indexOf(absent));
    String names =
        bank.members().stream()
            .filter(each -> each.host().equals(branch.host()) && each.port() == branch.port())
            .map(Member::name)
            .collect(Collectors.joining(","));
    String command = "./branch %s %d".formatted(quoted(names), branch.port());
    if (tls != null) {
      command += " --tls " + quoted(tls.resolveSibling(FileNames.of(names)).toString());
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
    return new ControllerException(
        e.kind(),
        "%s. Start each branch, as in `%s`%s; if it is already running, compare its options"
            .formatted(e.getMessage(), command, risk));
  }

  private static String quoted(String word) {
    return word.matches("[\\w.,:/%-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
