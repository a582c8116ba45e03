package cutline.cli.client;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.archive.SnapshotJson;
import cutline.bank.client.Client;
import cutline.bank.config.DidYouMean;
import cutline.bank.config.Durations;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TransferRefusal;
import cutline.bank.member.MemberStatus;
import cutline.cli.snapshots.SnapshotTally;
import cutline.cli.text.SnapshotText;
import cutline.cli.text.TextTable;
import cutline.runtime.encoding.Untrusted;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads and runs the commands that a client's user types, such as {@code transfer} and {@code
 * snapshot}.
 */
@Command
final class ClientPrompt {

  /** After a start, the other clients usually answer within this time, if they are running. */
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);

  /** Commas may only group thousands, because many people write 9,99 for 9.99. */
  private static final Pattern AMOUNT =
      Pattern.compile("\\$?[-+]?(\\d+|[1-9]\\d{0,2}(,\\d{3}){1,6})");

  private final Client client;
  private final Duration timeout;
  private final SnapshotArchiver archiver;
  private final ClientIo io;
  private final SnapshotTally tally = new SnapshotTally();

  private CompletableFuture<Void> shown = CompletableFuture.completedFuture(null);

  private final long started = System.nanoTime();

  private boolean ended;

  ClientPrompt(Client client, Duration timeout, SnapshotArchiver archiver, ClientIo io) {
    this.client = client;
    this.timeout = timeout;
    this.archiver = archiver;
    this.io = io;
  }

  static List<String> words() {
    return CommandLine.getCommandMethods(ClientPrompt.class, null).stream()
        .map(Method::getName)
        .toList();
  }

  SnapshotTally tally() {
    return tally;
  }

  /**
   * Carries out commands until the input ends. In a script, each snapshot must end before the next
   * command starts.
   */
  void run() throws InterruptedException, ExecutionException {
    String line = io.readLine();
    if (line == null && !io.isInteractive()) {
      io.log(
          "Standard input is empty, so this client stops. To keep it running, put `tail -f /dev/null |` before the command.");
    }
    while (line != null) {
      execute(line);
      if (!io.isInteractive()) {
        shown.get();
      }
      line = ended ? null : io.readLine();
    }
    if (!shown.isDone()) {
      io.log("Waiting for a snapshot. Press Ctrl-C to quit now.");
    }
    shown.get();
  }

  private void execute(String line) {
    if (line.isBlank() || line.startsWith("#")) {
      return;
    }
    String[] words = line.strip().split("\\s+");
    words[0] = words[0].toLowerCase(Locale.ROOT);
    CommandLine commands = commands();
    Set<String> known = commands.getSubcommands().keySet();
    try {
      if (!known.contains(words[0])) {
        throw new ParameterException(
            commands,
            "no command '%s'; %s"
                .formatted(
                    words[0],
                    DidYouMean.closest(words[0], known)
                        .map("did you mean %s?"::formatted)
                        .orElse("type help for a list")));
      }
      new CommandLine.RunLast().execute(commands.parseArgs(words));
    } catch (ParameterException e) {
      Throwable clearest = e.getCause() instanceof TypeConversionException cause ? cause : e;
      io.log(
          Untrusted.line(
              String.valueOf(clearest.getMessage()).replaceFirst(" (at|from) index \\d+", "")));
    }
  }

  private CommandLine commands() {
    return new CommandLine(this)
        .registerConverter(long.class, ClientPrompt::amount)
        .registerConverter(DurationRange.class, ClientPrompt::delay)
        .setUnmatchedOptionsArePositionalParams(true)
        .setExpandAtFiles(false);
  }

  private static long amount(String text) {
    try {
      if (AMOUNT.matcher(text).matches()) {
        return Long.parseLong(text.replaceAll("[$,]", ""));
      }
    } catch (NumberFormatException e) {
      // No bank has that much money.
    }
    throw new TypeConversionException(
        "'%s' is not an amount (expected whole dollars, as in 40 or $40)".formatted(text));
  }

  private static DurationRange delay(String text) {
    try {
      return text.contains("..")
          ? Durations.parseRange(text)
          : new DurationRange(Durations.parse(text), Durations.parse(text));
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  private MemberStatus status() {
    return client.status().join();
  }

  @Command(description = "take a snapshot of the bank; you can start several at once")
  void snapshot(@Option(names = "--json") boolean json) {
    List<String> away =
        status().peers().stream()
            .filter(peer -> peer.wasConnected() && !peer.isConnected())
            .map(peer -> "Client " + peer.name())
            .toList();
    if (!away.isEmpty()) {
      io.log("The snapshot is waiting for " + String.join(", ", away));
    }
    CompletableFuture<Void> taken =
        client.snapshot(timeout).thenAcceptAsync(snapshot -> show(snapshot, json));
    shown = CompletableFuture.allOf(shown, taken);
  }

  private void show(BankSnapshot snapshot, boolean json) {
    archiver.keep(client.bank(), snapshot);
    tally.add(snapshot);
    io.result(
        json ? SnapshotJson.line(snapshot) : String.join("\n", SnapshotText.ofClients(snapshot)));
  }

  @Command(description = "send money to another client, for example: transfer 3 $40")
  void transfer(
      @Parameters(index = "0", paramLabel = "ID") String to,
      @Parameters(index = "1", paramLabel = "AMOUNT") long amount) {
    DurationRange delay = status().traffic().delay();
    String arrival = delay.isNone() ? "" : " and will arrive in " + text(delay);
    CompletableFuture<Void> answered =
        client
            .transfer(to, amount)
            .thenAcceptAsync(outcome ->
                outcome.ifPresentOrElse(
                    refusal -> io.log(text(refusal)),
                    () ->
                        io.result(
                            "$%,d is in flight to Client %s%s".formatted(amount, to, arrival))));
    // The prompt must stay free for a snapshot while the transfer waits for other clients.
    answered.copy().completeOnTimeout(null, PEER_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).join();
    if (!answered.isDone()) {
      sayWhoIsAwaited("The transfer is waiting for ");
    }
    if (!io.isInteractive()) {
      answered.join();
    }
  }

  private void sayWhoIsAwaited(String start) {
    Duration timeout = PEER_TIMEOUT.minusNanos(System.nanoTime() - started);
    List<String> awaited = client.awaitedPeers(timeout).join();
    if (!awaited.isEmpty()) {
      io.log(start + "Client " + String.join(", Client ", awaited));
    }
  }

  private String text(TransferRefusal refusal) {
    return switch (refusal) {
      case TransferRefusal.InvalidAmount invalid ->
          "%,d can't be sent: the minimum is $1".formatted(invalid.amount());
      case TransferRefusal.ToItself itself ->
          "Client %s can't send money to itself".formatted(itself.branch());
      case TransferRefusal.UnknownBranch unknown ->
          "no client %s; the clients are %s"
              .formatted(
                  Untrusted.line(unknown.branch()), String.join(", ", client.bank().names()));
      case TransferRefusal.NotConnected away ->
          "Client %s is offline and can't receive money now".formatted(away.branch());
      case TransferRefusal.InsufficientFunds funds ->
          "Client %s has only $%,d, not $%,d"
              .formatted(client.id(), funds.balance(), funds.amount());
      case TransferRefusal.NotNow(String reason) -> reason;
    };
  }

  private static String text(DurationRange delay) {
    String max = Durations.text(delay.max());
    return delay.min().equals(delay.max()) ? max : Durations.text(delay.min()) + ".." + max;
  }

  @Command(description = "show this client's balance")
  void balance() {
    sayWhoIsAwaited("This balance hasn't been confirmed by ");
    io.result("Client %s: $%,d".formatted(client.id(), status().balance()));
  }

  @Command(description = "stop automatic transfers")
  void pause() {
    client.pause(true).join();
    io.result("Client %s has paused automatic transfers.".formatted(client.id()));
  }

  @Command(description = "resume automatic transfers")
  void resume() {
    client.pause(false).join();
    io.result("Client %s has resumed automatic transfers.".formatted(client.id()));
  }

  @Command(description = "set how long transfers take, for example: delay 0s..2s")
  void delay(@Parameters(index = "0", paramLabel = "TIME") DurationRange delay) {
    client.changeTraffic(traffic -> traffic.with(delay)).join();
    io.result("Transfers now take %s.".formatted(text(delay)));
  }

  @Command(description = "show this list")
  void help() {
    io.result(
        String.join(
            "\n",
            TextTable.lines(
                commands().getSubcommands().values().stream()
                    .distinct()
                    .map(CommandLine::getCommandSpec)
                    .map(spec -> List.of(usage(spec), spec.usageMessage().description()[0]))
                    .toList())));
  }

  private static String usage(CommandSpec command) {
    return Stream.concat(
            Stream.of(command.name()),
            command.args().stream()
                .map(arg ->
                    arg instanceof OptionSpec option
                        ? "[" + option.longestName() + "]"
                        : arg.paramLabel()))
        .collect(Collectors.joining(" "));
  }

  @Command(aliases = "quit", description = "stop this client (or Ctrl-D)")
  void exit() {
    ended = true;
  }
}
