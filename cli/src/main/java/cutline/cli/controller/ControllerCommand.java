package cutline.cli.controller;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.BranchesFile;
import cutline.bank.config.ConfigurationException;
import cutline.bank.controller.ControllerException;
import cutline.bank.controller.ControllerSettings;
import cutline.bank.controller.ControllerSettings.Waits;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.Interrupts;
import cutline.cli.command.TlsOptions;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.cli.snapshots.ArchiveOptions;
import cutline.cli.web.BankPage;
import cutline.cli.web.WebOptions;
import cutline.operations.RunningBanks;
import cutline.operations.TransportProtocol;
import cutline.operations.UnavailableException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "controller",
    description = {
      "Turns branches into a bank, and takes snapshots.",
      "If the bank is already running, it keeps its money, and adopts this command's addresses and pace."
    },
    mixinStandardHelpOptions = true)
public final class ControllerCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "TOTAL",
      description = "Dollars to distribute among the branches, 0 or more.")
  private long total;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "File with one branch per line, as NAME HOST PORT; # starts a comment.")
  private Path file = Path.of("");

  @Option(names = "--count", paramLabel = "N", description = "Exit after N snapshots.")
  private @Nullable Integer count;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Pause between snapshots (default: ${DEFAULT-VALUE}).")
  private Duration interval = Duration.ZERO;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "30s",
      description =
          "How long to wait for branches (default: ${DEFAULT-VALUE}, but no limit while they are starting or connecting).")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      defaultValue = "1500ms",
      description = "Mean time between a branch's transfers (default: ${DEFAULT-VALUE}).")
  private Duration every = Duration.ZERO;

  @Option(
      names = "--delay",
      paramLabel = "TIME..TIME",
      defaultValue = "1s..2s",
      description = "How long a transfer takes (default: ${DEFAULT-VALUE}).")
  private DurationRange delay = DurationRange.NONE;

  @Option(
      names = "--max-amount",
      paramLabel = "N",
      defaultValue = "100",
      description = "Maximum amount of a transfer, in dollars (default: ${DEFAULT-VALUE}).")
  private long maxAmount;

  @Option(
      names = "--from",
      paramLabel = "ID",
      description = "Start a new bank with the money in this archived snapshot.")
  private @Nullable String from;

  @Option(
      names = "--heir",
      paramLabel = "OLD=NEW",
      description = "With --from: branch OLD has left, and branch NEW gets its money.")
  private List<String> heirs = new ArrayList<>();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed for the random choices, to reproduce a run.")
  private @Nullable Long seed;

  @Option(names = "--json", description = "One JSON object per snapshot (docs/formats.md).")
  private boolean json;

  @Mixin private ArchiveOptions archiveOptions = new ArchiveOptions();
  @Mixin private WebOptions webOptions = new WebOptions();
  @Mixin private TransportOptions transportOptions = new TransportOptions();
  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  public Integer call() throws Exception {
    TransportProtocol protocol = transportOptions.protocol();
    UsageErrors.require(spec, total >= 0, "TOTAL must be at least 0");
    UsageErrors.require(spec, count == null || count >= 1, "--count must be at least 1");
    UsageErrors.require(spec, !timeout.isZero(), "--timeout must be greater than 0s");
    UsageErrors.require(spec, maxAmount >= 1, "--max-amount must be at least 1");
    UsageErrors.require(spec, from != null || heirs.isEmpty(), "--heir needs --from");
    Interrupts interrupts = new Interrupts();
    long chosen = seed == null ? new SecureRandom().nextLong() : seed;
    BankDefinition listed =
        BankDefinition.ofBranches(
                total,
                BranchesFile.read(file),
                TrafficSettings.irregular(every, delay, maxAmount, chosen))
            .withOrder(protocol.order());
    BankDefinition bank = from == null ? listed : startFrom(from, listed);
    boolean hasTimeout = spec.commandLine().getParseResult().hasMatchedOption("--timeout");
    Waits waits = hasTimeout ? Waits.NO_LONGER : Waits.FOR_START;
    ControllerSettings options = new ControllerSettings(count, interval, timeout, chosen, waits);
    try (Publisher publisher = new Publisher()) {
      return new ControllerRunner(System.out, System.err, json, new RunningBanks(), publisher)
          .run(bank, tls.directory(), options, interrupts);
    } catch (ControllerException e) {
      throw ControllerHints.addTo(e, bank, tls.directory());
    }
  }

  /** Passes each snapshot to the archive and to the web page. */
  private final class Publisher implements ControllerRunner.Listener, AutoCloseable {
    private final SnapshotArchiver archiver = archiveOptions.archiver(System.err::println);
    private @Nullable BankDefinition bank;
    private @Nullable BankPage page;

    @Override
    public void started(BankDefinition bank)
        throws CommandException, ConfigurationException, UnavailableException {
      this.bank = bank;
      page =
          BankPage.open(
              webOptions, tls, bank.address(), "branches", timeout, archiver, System.err::println);
    }

    @Override
    public void snapshot(BankSnapshot snapshot) {
      archiver.keep(Objects.requireNonNull(bank), snapshot);
      if (page != null) {
        page.view().log().decided(snapshot);
      }
    }

    @Override
    public void close() {
      if (page != null) {
        page.close();
      }
    }
  }

  private BankDefinition startFrom(String snapshot, BankDefinition listed)
      throws ConfigurationException, CommandException {
    try {
      return archiveOptions.archive().startFrom(snapshot, listed, heirs());
    } catch (ConfigurationException e) {
      if (e.getCause() instanceof BankDefinition.MissingHeirException missing) {
        throw new CommandException(
            ExitCode.CONFIGURATION,
            String.valueOf(e.getMessage()),
            "name the branch that gets this money, as in ./controller --heir %s=%s"
                .formatted(missing.branch(), listed.names().getFirst()));
      }
      throw e;
    }
  }

  private Map<String, String> heirs() {
    Map<String, String> byBranch = new LinkedHashMap<>();
    for (String heir : heirs) {
      String[] names = heir.split("=", 2);
      UsageErrors.require(spec, names.length == 2, "--heir must have the form OLD=NEW");
      UsageErrors.require(
          spec, byBranch.put(names[0], names[1]) == null, names[0] + " can have only one --heir");
    }
    return byBranch;
  }
}
