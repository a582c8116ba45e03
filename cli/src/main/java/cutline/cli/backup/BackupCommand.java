package cutline.cli.backup;

import cutline.cli.command.ExitCode;
import cutline.cli.command.LibraryLog;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "backup",
    description = {
      "Backs up the databases of several running services consistently.",
      "For the services' requirements, see docs/services.md."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupTakeCommand.class,
      BackupListCommand.class,
      BackupVerifyCommand.class,
      BackupRestoreCommand.class,
      AcceptLossCommand.class
    })
public final class BackupCommand implements Callable<Integer> {

  static {
    LibraryLog.mute("org.apache.kafka");
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getOut());
    return ExitCode.OK;
  }
}
