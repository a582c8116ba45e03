package cutline.cli.backup;

import cutline.backup.Backup;
import cutline.backup.BackupException;
import cutline.backup.Manifest;
import cutline.cli.command.ExitCode;
import cutline.runtime.Untrusted;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    description = "Lists backups, newest first, and says how old the latest backup is.",
    mixinStandardHelpOptions = true)
final class BackupListCommand implements Callable<Integer> {

  @Parameters(paramLabel = "DIR", description = "The directory that contains the backups.")
  private Path directory = Path.of("");

  @Option(names = "--json", description = "One JSON object per backup.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    PrintWriter out = spec.commandLine().getOut();
    int exitCode = ExitCode.OK;
    Manifest last = null;
    for (Backup backup : Backup.list(directory)) {
      try {
        Manifest manifest = backup.manifest();
        String name = "" + backup.directory().getFileName();
        String renamed = name.equals(manifest.id()) ? "" : "   in " + Untrusted.line(name);
        out.println(json ? manifest.json() : BackupText.line(manifest) + renamed);
        last = last == null ? manifest : last;
      } catch (BackupException e) {
        spec.commandLine().getErr().println(Untrusted.line("" + e.getMessage()));
        exitCode = ExitCode.CONFIGURATION;
      }
    }
    if (!json) {
      out.println(
          last == null
              ? "No backups in %s.".formatted(directory)
              : "The latest backup is %s old.".formatted(BackupText.age(last)));
    }
    return exitCode;
  }
}
