package cutline.cli.status;

import cutline.bank.controller.BankConnection;
import cutline.cli.command.ExitCode;
import cutline.cli.command.RunningBankCommand;
import cutline.cli.terminal.Colors;
import cutline.operations.remote.BankStatus;
import cutline.operations.remote.RemoteBank;
import cutline.operations.remote.StatusJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "status",
    description = "Shows the status of a running bank.",
    mixinStandardHelpOptions = true)
public final class StatusCommand extends RunningBankCommand {

  @Option(names = "--json", description = "One JSON object (docs/formats.md).")
  private boolean json;

  @Override
  protected int run(RemoteBank remote, Colors colors) throws InterruptedException {
    BankStatus status;
    try (BankConnection connection = remote.connect(remote.timeout())) {
      status = status(connection, remote.bank().members().size(), remote.timeout());
    }
    if (json) {
      System.out.println(StatusJson.line(status));
    } else {
      StatusText.lines(status, colors).forEach(System.out::println);
    }
    if (status.statuses().isEmpty()) {
      return ExitCode.NETWORK;
    }
    return status.reasons().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
  }
}
