package cutline.cli.demo;

import cutline.bank.config.BankDefinition;
import cutline.bank.controller.ControllerSettings;
import cutline.bank.controller.ControllerSettings.Waits;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.command.Interrupts;
import cutline.cli.command.ThisProgram;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.cli.controller.ControllerRunner;
import cutline.cli.snapshots.ArchiveOptions;
import cutline.cli.terminal.Colors;
import cutline.cli.terminal.Prompt;
import cutline.cli.terminal.Terminals;
import cutline.cli.text.Formats;
import cutline.cli.web.WebAddress;
import cutline.console.Console;
import cutline.console.WebPage;
import cutline.console.log.WatchedLog;
import cutline.operations.TransportProtocol;
import cutline.operations.log.EventLogWriter;
import cutline.operations.log.LiveLog;
import cutline.operations.supervisor.LocalBank;
import cutline.operations.supervisor.MergedBranchLogs;
import cutline.operations.supervisor.Supervisor;
import cutline.trace.LogHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jline.reader.impl.completer.NullCompleter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "demo",
    description = {
      "Starts a demo bank for you to snapshot and break.",
      "Each branch is a separate process. The commands you can type are shown at the start."
    },
    mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--branches",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of branches, 1 to 26 (default: ${DEFAULT-VALUE}).")
  private int branches;

  @Option(
      names = "--total",
      paramLabel = "N",
      defaultValue = "4000",
      description = "Dollars to distribute among the branches (default: ${DEFAULT-VALUE}).")
  private long total;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed for the random choices, to reproduce a run.")
  private @Nullable Long seed;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      defaultValue = "1200ms",
      description = "Mean time between a branch's transfers (default: ${DEFAULT-VALUE}).")
  private Duration every = Duration.ZERO;

  @Option(
      names = "--delay",
      paramLabel = "TIME..TIME",
      defaultValue = "500ms..1500ms",
      description = "How long a transfer takes (default: ${DEFAULT-VALUE}).")
  private DurationRange delay = DurationRange.NONE;

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Take N snapshots and exit (default without a terminal: 5).")
  private @Nullable Integer count;

  @Option(names = "--json", description = "One JSON object per snapshot (docs/formats.md).")
  private boolean json;

  @Mixin private ArchiveOptions archive = new ArchiveOptions();

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description = "Write an event log to FILE, for check and export.")
  private @Nullable Path logFile;

  @Option(
      names = "--web",
      paramLabel = "PORT|off",
      description =
          "Serve the page on this port, or on ADDRESS:PORT (default: 8080; without a terminal,"
              + " off).")
  private @Nullable WebAddress web;

  @Option(names = "--open", description = "Open the page in your browser.")
  private boolean open;

  @Mixin private TransportOptions transportOptions = new TransportOptions();

  @Option(
      names = "--tls",
      description =
          "Encrypt and authenticate all connections, with certificates made for this run.")
  private boolean tls;

  @Override
  public Integer call() throws Exception {
    TransportProtocol protocol = transportOptions.protocol();
    UsageErrors.require(
        spec, branches >= 1 && branches <= 26, "--branches must be between 1 and 26");
    UsageErrors.require(spec, total >= 0, "--total must be at least 0");
    UsageErrors.require(spec, count == null || count >= 1, "--count must be at least 1");
    Interrupts interrupts = new Interrupts();
    long chosen = seed == null ? ThreadLocalRandom.current().nextLong(1_000_000) : seed;
    BankDefinition bank =
        BankDefinition.ofBranches(
                total,
                LocalBank.members(branches),
                TrafficSettings.irregular(every, delay, 100, chosen))
            .withOrder(protocol.order());
    if (Terminals.isError()) {
      // End with \r and not with a newline, so that the bank's title overwrites this line.
      System.err.print("Starting the bank …\r");
    }
    boolean isConversation = count == null && !json && Terminals.isInput() && Terminals.isOutput();
    WebAddress address = web == null ? WebAddress.parse(isConversation ? "8080" : "off") : web;
    LogHeader header = bank.address().logHeader();
    Map<String, Long> opening = new HashMap<>();
    bank.names().forEach(name -> opening.put(name, bank.share(name)));
    Consumer<String> lines = System.err::println;
    WatchedLog shown = LiveLog.watched("branches", header, opening);
    try (EventLogWriter file = logFile == null ? null : new EventLogWriter(logFile, header, lines);
        MergedBranchLogs logs =
            new MergedBranchLogs(
                header,
                file == null ? shown::add : file.andThen(shown::add),
                lines,
                shown::breakOff);
        LocalBank processes =
            new LocalBank(
                bank, ThisProgram.command(), MergedBranchLogs.OPTIONS, logs::follow, tls);
        WebPage page = address.serve((at, keys) -> Console.of(at, keys, shown))) {
      if (page != null && open) {
        page.open(lines);
      } else if (open) {
        lines.accept(
            "--open has no page to open: without a terminal, or with --count or --json, the page is off. Try --web 8080 --count 1000.");
      }
      List<String> head = new ArrayList<>();
      head.add(Formats.bankTitle(branches, total, chosen, protocol));
      if (processes.tls() != null) {
        head.add("In other terminals: export CUTLINE_TLS=" + processes.tls());
      }
      head.addAll(page == null ? List.of() : page.lines());
      if (!isConversation) {
        head.forEach(lines);
        return takeSnapshots(processes, chosen, interrupts, shown);
      }
      try (Prompt prompt = new Prompt(NullCompleter.INSTANCE)) {
        return new Demo(processes, prompt, Colors.chosen(spec), shown, archive)
            .runPrompt(interrupts, head, commandToRepeat(chosen));
      }
    } catch (InterruptedException e) {
      return interrupts.exitCode();
    }
  }

  private String commandToRepeat(long chosen) {
    String typed = String.join(" ", spec.commandLine().getParseResult().originalArgs());
    return "./cutline " + typed + (seed == null ? " --seed " + chosen : "");
  }

  private int takeSnapshots(LocalBank bank, long chosen, Interrupts interrupts, WatchedLog shown)
      throws Exception {
    Demo demo = new Demo(bank, null, Colors.NONE, shown, archive);
    try (Supervisor _ = demo.acceptCommands()) {
      return new ControllerRunner(System.out, System.err, json, null, demo::keep)
          .run(
              bank.definition(),
              bank.tls(),
              new ControllerSettings(
                  count == null ? 5 : count, INTERVAL, TIMEOUT, chosen, Waits.FOR_PROGRESS),
              interrupts);
    }
  }
}
