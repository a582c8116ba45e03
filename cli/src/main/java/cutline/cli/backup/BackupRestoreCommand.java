package cutline.cli.backup;

import cutline.backup.Backup;
import cutline.backup.Manifest;
import cutline.backup.Services;
import cutline.cli.command.ExitCode;
import cutline.cli.command.Platform;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "restore",
    description = {
      "Restores all services from a backup, into new databases.",
      "Stop all services first. Afterwards, start them with the new databases."
    },
    mixinStandardHelpOptions = true)
final class BackupRestoreCommand implements Callable<Integer> {

  @Parameters(paramLabel = "DIR/ID", description = "The backup's directory.")
  private Path directory = Path.of("");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description =
          "File that names Kafka and the new databases. Each database must be missing, empty, or"
              + " recovered to its position in the backup.")
  private Path config = Path.of("");

  @Option(names = "--unsigned", description = "Accept a backup taken by another user.")
  private boolean unsigned;

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    Platform.requireUnix();
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter progress = json ? spec.commandLine().getErr() : out;
    Backup backup = new Backup(directory);
    Manifest manifest = backup.manifest();
    long epoch =
        backup.restore(Services.read(config), unsigned, new BackupProgress(progress, false));
    out.println(
        json
            ? "{\"schema\":\"cutline.backup-restored/1\",\"id\":\"%s\",\"epoch\":%d}"
                .formatted(manifest.id(), epoch)
            : "All services have been restored from backup %s (epoch %d). You can start them now."
                .formatted(manifest.id(), epoch));
    return ExitCode.OK;
  }
}
