package cutline.cli.command;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Reports an invalid argument as a usage error, as picocli does for those that it checks itself.
 */
public final class UsageErrors {

  private UsageErrors() {}

  public static void require(CommandSpec command, boolean isValid, String message) {
    if (!isValid) {
      throw new ParameterException(command.commandLine(), message);
    }
  }
}
