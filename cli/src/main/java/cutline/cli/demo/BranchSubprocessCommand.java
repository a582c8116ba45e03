package cutline.cli.demo;

import cutline.bank.archive.RecordJson;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.RunningBankCommand;
import cutline.cli.terminal.Colors;
import cutline.operations.remote.RemoteBank;
import cutline.operations.supervisor.SupervisorSocket;
import cutline.runtime.Untrusted;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that act on a branch of a running demo, through the demo's supervisor. */
public abstract class BranchSubprocessCommand extends RunningBankCommand {

  private static final String REFUSED = "no: ";

  @Parameters(index = "0", paramLabel = "NAME", description = "The branch's name.")
  private String name = "";

  @Option(names = "--json", description = "One JSON object (docs/formats.md).")
  private boolean json;

  @Override
  protected int run(RemoteBank remote, Colors colors) throws CommandException {
    String answer = send(remote.supervisor());
    System.out.println(
        json
            ? RecordJson.line(new Answer("cutline.command/1", spec.name(), name, answer))
            : answer);
    return ExitCode.OK;
  }

  private String send(@Nullable Path supervisor) throws CommandException {
    if (supervisor == null) {
      throw new CommandException(
          ExitCode.USAGE, "only the branches of a demo can be killed and restarted");
    }
    String answer;
    try {
      answer = Untrusted.line(SupervisorSocket.ask(supervisor, spec.name() + " " + name));
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.NETWORK, "the demo can't be reached: " + Untrusted.line("" + e.getMessage()));
    }
    if (answer.startsWith(REFUSED)) {
      throw new CommandException(ExitCode.USAGE, answer.substring(REFUSED.length()));
    }
    return answer;
  }

  private record Answer(String schema, String command, String branch, String answer) {}

  @Command(
      name = "kill",
      description = "Kills a branch of a running demo, like kill -9.",
      mixinStandardHelpOptions = true)
  public static final class Kill extends BranchSubprocessCommand {}

  @Command(
      name = "restart",
      description = "Restarts a killed branch of a running demo.",
      mixinStandardHelpOptions = true)
  public static final class Restart extends BranchSubprocessCommand {}
}
