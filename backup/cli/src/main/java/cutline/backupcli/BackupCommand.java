package cutline.backupcli;

import cutline.backup.Backup;
import cutline.backup.Check;
import cutline.backup.Metrics;
import cutline.backup.QuiesceScripts;
import cutline.backup.Trust;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands of {@code cutline-backup}. */
@Command(
    name = "cutline-backup",
    description = "Backs up PostgreSQL databases and Kafka topics at one instant.",
    mixinStandardHelpOptions = true,
    subcommands = {DemoCommand.class, HelpCommand.class},
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "New here? Start with docs/backup/guide.md.",
      "",
      "Exit codes: 0 success; 1 damaged; 2 invalid command; 3 try again; 4 a server",
      "has failed; 5 refused; 70 a bug; 130 Ctrl-C; 143 terminated."
    })
final class BackupCommand implements Runnable {

  static final class Source {
    @Option(
        names = "--config",
        paramLabel = "FILE",
        required = true,
        description = "Names the databases and topics; see docs/backup/guide.md.")
    Path config = Path.of("");

    @Option(
        names = "--method",
        paramLabel = "dump|lsn",
        description = "Take dumps (the default), or note positions in the databases' archived WAL.")
    BackupMethod method = BackupMethod.DUMP;
  }

  static final class Saved {
    @Parameters(paramLabel = "DIR/ID", description = "The backup's directory.")
    Path directory = Path.of("");

    @Option(names = "--unsigned", description = "Accept a backup that isn't signed with your key.")
    boolean unsigned;

    Trust trust() {
      return unsigned ? Trust.UNSIGNED : Trust.SIGNED;
    }
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(
      description = "Says whether a backup would work, and what it would cover.",
      mixinStandardHelpOptions = true)
  int check(@Mixin Source source, @Mixin BackupOutput out) throws Exception {
    Check check = Check.of(Configuration.read(source.config), source.method);
    out.print(check);
    return check.failures().isEmpty() ? ExitCode.OK : ExitCode.of(check.failures().getFirst());
  }

  @Command(description = "Backs up a running application.", mixinStandardHelpOptions = true)
  void take(
      @Mixin Source source,
      @Option(
              names = "--to",
              paramLabel = "DIR",
              required = true,
              description = "Directory for the backups.")
          Path to,
      @Option(
              names = "--keep",
              paramLabel = "N",
              description =
                  "Afterwards, delete the backups in DIR that the new one replaces, until N complete ones are left.")
          @Nullable Integer keep,
      @Option(
              names = "--metrics",
              paramLabel = "FILE",
              description = "Write metrics for Prometheus to FILE, even if the backup fails.")
          @Nullable Path metrics,
      @Mixin BackupOutput out)
      throws Exception {
    if (keep != null && keep < 1) {
      throw new ParameterException(out.spec.commandLine(), "--keep must be at least 1");
    }
    Backup backup;
    try {
      backup = Backup.take(Configuration.read(source.config), to, source.method, out::progress);
    } catch (BackupException e) {
      out.printAborted(e);
      writeMetrics(metrics, to, false, out);
      if (keep != null && e.incompleteBackup().isPresent()) {
        try { // Otherwise, a backup that is incomplete every night would fill the disk.
          deleteOld(new Backup(e.incompleteBackup().get()), keep, out);
        } catch (BackupException undeleted) {
          out.progress(String.valueOf(undeleted.getMessage()));
        }
      }
      throw e;
    }
    out.print(
        "Saved %s, as if these had all crashed at one instant:".formatted(backup.directory()),
        backup.manifest());
    writeMetrics(metrics, to, true, out);
    if (keep != null) {
      deleteOld(backup, keep, out);
      List<Backup> all = Backup.list(to);
      int spared = 0;
      int incomplete = 0;
      for (Backup each : all) {
        if (each.isMisdated()) {
          spared++;
        } else if (!each.laterLosses().isEmpty()) {
          spared++;
          out.progress(
              "Spared %s, the last backup before %s. Delete it when you no longer need those records. A group's further losses spare nothing: to keep another backup, rename it."
                  .formatted(each.directory(), String.join(", and before ", each.laterLosses())));
        } else if (isIncomplete(each)) {
          incomplete++;
        }
      }
      if (all.size() - spared - Math.min(incomplete, keep - 1) > keep) {
        out.progress(
            "%s still has %d backups: --keep deletes only signed ones that the new one replaces (see docs/backup/reference.md)."
                .formatted(to, all.size()));
      }
    }
  }

  private static void deleteOld(Backup newest, int keep, BackupOutput out) throws BackupException {
    newest.keep(keep).forEach(old -> out.progress("Deleted " + old.directory()));
  }

  private static boolean isIncomplete(Backup backup) {
    try {
      return !backup.manifest().isComplete();
    } catch (BackupException e) {
      return false; // A damaged backup is never deleted, so it counts among the leftovers.
    }
  }

  @Command(description = "Lists backups, newest first.", mixinStandardHelpOptions = true)
  int list(
      @Parameters(paramLabel = "DIR", description = "The directory that contains the backups.")
          Path directory,
      @Mixin BackupOutput out)
      throws BackupException {
    int exitCode = ExitCode.OK;
    List<Backup> backups = Backup.list(directory);
    for (Backup backup : backups) {
      try {
        Manifest manifest = backup.manifest();
        String age =
            backup.isMisdated()
                ? "misdated, so its age is unknown"
                : BackupOutput.age(manifest) + " old";
        out.print("%s (%s)".formatted(backup.directory(), age), manifest);
      } catch (BackupException e) {
        out.progress(String.valueOf(e.getMessage()));
        exitCode = ExitCode.of(e);
      }
    }
    if (backups.isEmpty()) {
      out.progress("No backups in %s.".formatted(directory));
    }
    return exitCode;
  }

  @Command(
      description = "Checks a backup's signature and checksums.",
      mixinStandardHelpOptions = true)
  void verify(@Mixin Saved saved, @Mixin BackupOutput out) throws BackupException {
    out.print(
        "✓ The files in %s match their checksums%s. They cover:"
            .formatted(saved.directory, saved.unsigned ? "" : " and your signature"),
        new Backup(saved.directory).verify(saved.trust()));
    out.remark(
        "Only the files were checked. To learn whether they can be restored, see docs/backup/rehearsals.md.");
  }

  @Command(
      description = {
        "Restores a backup into empty databases and topics.",
        "Stop the application first. See docs/backup/runbook.md."
      },
      mixinStandardHelpOptions = true)
  void restore(
      @Mixin Saved saved,
      @Option(
              names = "--config",
              paramLabel = "FILE",
              required = true,
              description = "Names the databases and the Kafka cluster to restore to.")
          Path config,
      @Mixin BackupOutput out)
      throws Exception {
    Backup backup = new Backup(saved.directory);
    List<String> differences =
        backup.restore(Configuration.read(config), saved.trust(), out::progress);
    out.print(
        "✓ Restored %s. Continue with step 5 of docs/backup/runbook.md.".formatted(saved.directory),
        backup.manifest());
    differences.forEach(difference -> out.remark("  but        " + difference));
  }

  @Command(
      description = {
        "Prints the SQL that lets backups hold a database's writes.",
        "You need it only if no cut is found. Run it as the tables' owner, in each database:",
        "  cutline-backup quiesce | psql -v ON_ERROR_STOP=1 URL"
      },
      mixinStandardHelpOptions = true)
  void quiesce(
      @Option(names = "--remove", description = "Print the SQL that removes the quiesce triggers.")
          boolean remove) {
    spec.commandLine()
        .getOut()
        .println((remove ? QuiesceScripts.remove() : QuiesceScripts.install()).strip());
  }

  /** A failure here must not hide the backup's own result. Stale metrics raise the alert anyway. */
  private static void writeMetrics(
      @Nullable Path file, Path to, boolean hasSucceeded, BackupOutput out) {
    try {
      if (file != null) {
        Metrics.write(file, to, hasSucceeded);
      }
    } catch (BackupException e) {
      out.progress(String.valueOf(e.getMessage()));
    }
  }
}
