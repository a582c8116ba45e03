package cutline.cli.backup;

import cutline.backup.BackupException;
import cutline.backup.Services;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.runtime.Untrusted;
import cutline.services.Losses;
import cutline.services.Losses.AffectedMessage;
import cutline.services.Losses.Loss;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

@Command(
    name = "accept-loss",
    description = {
      "Lets services continue after a database has lost its newest data, as in a failover.",
      "Shows which messages are lost, and asks for confirmation."
    },
    mixinStandardHelpOptions = true)
final class AcceptLossCommand implements Callable<Integer> {

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "File that names Kafka and the databases (default: services.json).")
  private Path config = Path.of("services.json");

  @Option(names = "--yes", description = "Accept the loss without asking.")
  private boolean yes;

  @Option(
      names = "--json",
      description = "One JSON object. Without --yes, the loss is only shown, not accepted.")
  private boolean json;

  @Spec private CommandSpec spec = CommandSpec.create();

  interface Acceptance {
    void run() throws Exception;
  }

  @Override
  public Integer call() throws Exception {
    Services services = Services.read(config);
    Losses losses = services.losses();
    return showAndAccept(losses.list(), () -> services.accept(losses));
  }

  /** Prints all losses first, because they can no longer be found once they are accepted. */
  int showAndAccept(List<Loss> losses, Acceptance acceptance) throws Exception {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.printf(
          "{\"schema\":\"cutline.loss/1\",\"losses\":%s",
          JsonMapper.shared().writeValueAsString(losses));
    } else {
      losses.forEach(loss -> show(loss, out));
    }
    if (out.checkError()) {
      throw new CommandException(
          ExitCode.NETWORK,
          "can't write the list of losses, so nothing was accepted: send the output somewhere else");
    }
    boolean isAccepted = yes || (!json && (losses.isEmpty() || isConfirmed()));
    try {
      if (isAccepted) {
        acceptance.run();
      }
    } catch (Exception e) {
      boolean isOutdated =
          e instanceof BackupException known && known.kind() == BackupException.Kind.INCOMPLETE;
      if (json) {
        out.printf(",\"accepted\":%s}%n", isOutdated ? "false" : "null");
      } else if (!losses.isEmpty()) {
        out.println(
            isOutdated
                ? "Discard this list: it is out of date, and nothing was accepted."
                : "Keep this list: some of the losses may have been accepted.");
      }
      throw e;
    }
    out.println(json ? ",\"accepted\":%s}".formatted(isAccepted) : outcome(losses, isAccepted));
    return isAccepted || losses.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
  }

  private static String outcome(List<Loss> losses, boolean isAccepted) {
    if (losses.isEmpty()) {
      return "No messages are lost. All services continue.";
    }
    return isAccepted
        ? "The loss is accepted. All services continue. Take a backup before you correct your data."
        : "Nothing was changed.";
  }

  private static void show(Loss loss, PrintWriter out) {
    String messages = BackupText.messages(loss.count());
    String what =
        switch (loss.kind()) {
          case FORGOTTEN -> "%2$s has received %3$s that %1$s no longer knows of";
          case GONE -> "%2$s has lost %3$s that can't be sent again";
          case REPEATED ->
              "%2$s may handle %3$s twice, because Kafka no longer shows what it has handled";
        };
    out.println(("%1$s → %2$s: " + what).formatted(loss.sender(), loss.receiver(), messages));
    for (AffectedMessage message : loss.messages()) {
      String key = message.key() == null ? "" : ", key " + message.key();
      out.println(
          Untrusted.line(
              "  %s  %.12s  %s%s"
                  .formatted(message.sentAt(), message.sha256(), message.type(), key)));
    }
  }

  private boolean isConfirmed() throws IOException {
    // With tee, a question on standard error could overtake the list.
    spec.commandLine().getOut().printf("Accept this loss, and let all services continue? [y/N] ");
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    return "y".equalsIgnoreCase(in.readLine());
  }
}
