package cutline.backupcli;

import cutline.backup.model.BackupException;
import cutline.backupdemo.ServicesDemo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code cutline-backup demo}, which runs a {@link ServicesDemo}. */
@Command(
    name = "demo",
    description = {
      "Backs up, destroys and restores a bank on PostgreSQL and Kafka.",
      "The demo starts its own servers, and deletes them afterwards."
    },
    mixinStandardHelpOptions = true)
final class DemoCommand implements Callable<Integer> {

  private static final int STOP_TIMEOUT_SECONDS = 30;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of branches, each with a database, 2 to 9 (default: ${DEFAULT-VALUE}).")
  private int branches;

  @Option(
      names = "--backups",
      paramLabel = "K",
      defaultValue = "1",
      description = "Number of backups to take (default: ${DEFAULT-VALUE}).")
  private int backups;

  @Option(names = "--json", description = "Print JSON, one object per line.")
  private boolean json;

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean isStopping;

  @Override
  public Integer call() throws Exception {
    if (branches < 2 || branches > 9) {
      throw new ParameterException(spec.commandLine(), "N must be between 2 and 9");
    }
    if (backups < 1) {
      throw new ParameterException(spec.commandLine(), "--backups must be at least 1");
    }
    Thread demo = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(demo)));
    try {
      boolean isExact = new ServicesDemo(branches, json).run(repository(), backups);
      return isExact ? ExitCode.OK : ExitCode.INCONSISTENT;
    } catch (Exception e) {
      if (isStopping) {
        return ExitCode.OK; // The JVM is already exiting, with the signal's code.
      }
      throw e instanceof IOException ? BackupException.refused(String.valueOf(e.getMessage())) : e;
    } finally {
      ended.complete(null);
    }
  }

  /** After Ctrl-C or SIGTERM, gives the demo time to stop its servers. */
  private void stop(Thread demo) {
    isStopping = true;
    demo.interrupt();
    ended.completeOnTimeout(null, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  /** Returns the clone of Cutline's repository in which this program was built. */
  private static Path repository() throws Exception {
    Path jar =
        Path.of(DemoCommand.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    for (Path path = jar; path != null; path = path.getParent()) {
      if (path.endsWith("backup/cli/target")) {
        return path.resolve("../../..").normalize();
      }
    }
    throw new IOException(
        "the demo downloads its servers with Maven: run it in a clone of Cutline's repository");
  }
}
