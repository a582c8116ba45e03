package cutline.cli.branch;

import cutline.bank.config.ConfigurationException;
import cutline.bank.domain.Bank;
import cutline.cli.command.CommandException;
import cutline.cli.command.DataDirectoryOptions;
import cutline.cli.command.DependencyLog;
import cutline.cli.command.ExitCode;
import cutline.cli.command.Interrupts;
import cutline.cli.command.ListenAddress;
import cutline.cli.command.LogOptions;
import cutline.cli.command.ShutdownLatch;
import cutline.cli.command.TlsOptions;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.operations.TransportProtocol;
import cutline.operations.member.AsyncLog;
import cutline.operations.member.BranchHost;
import cutline.runtime.Network;
import cutline.runtime.Store;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "branch",
    description = {
      "Starts a branch, which waits for a controller.",
      "If you restart a branch with the same data directory, it resumes where it left off, even"
          + " if it was killed."
    },
    mixinStandardHelpOptions = true)
public final class BranchCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "The branch's name; or NAME,NAME,... to run several branches in this process, on one"
              + " port.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "PORT",
      description = "The port to listen on, 1 to 65535; 0 for any free port.")
  private int port;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description =
          "The address to listen on (default: 127.0.0.1; with --tls or --insecure, all addresses).")
  private @Nullable String bind;

  @Option(
      names = "--insecure",
      description =
          "Let other machines connect without --tls. Anyone who can connect can then control the bank.")
  private boolean insecure;

  @Option(
      names = "--bank-id",
      paramLabel = "ID",
      description =
          "The id of the only bank that the branch may join (`bank` in the output of status"
              + " --json).")
  private @Nullable String bank;

  @Option(names = "--quiet", description = "Do not log transfers or the steps of snapshots.")
  private boolean quiet;

  @Option(
      names = "--until-end-of-input",
      hidden = true,
      description = "Stop when standard input ends.")
  private boolean untilEndOfInput;

  @Option(
      names = "--ledger",
      hidden = true,
      description = "Number the transfers and keep a ledger for an audit.")
  private boolean ledger;

  @Mixin private LogOptions logOptions = new LogOptions();
  @Mixin private DataDirectoryOptions dataOptions = new DataDirectoryOptions();
  @Mixin private TransportOptions transportOptions = new TransportOptions();
  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  public Integer call() throws Exception {
    dataOptions.prepare();
    TransportProtocol protocol = transportOptions.protocol();
    check();
    String address = address(protocol);
    tls.requireOwner(names());
    Interrupts interrupts = new Interrupts();
    if (untilEndOfInput) {
      // Ctrl-C reaches all processes in the terminal. Ignore it here, because the parent process
      // decides when to stop this process.
      Signals.register("INT", () -> {});
    }
    ShutdownLatch shutdown = new ShutdownLatch();
    try (AsyncLog log = AsyncLog.onStandardError();
        Network network = tls.open(protocol);
        BranchHost host =
            new BranchHost(
                network,
                () -> dataOptions.executor(network.executor()),
                new BranchHost.Settings(bank, quiet, ledger),
                log::line,
                shutdown::halted)) {
      DependencyLog.to(log::line);
      startBranches(host, log::line);
      try (Network.Server server = ListenAddress.listen(network, address, port, host.acceptor())) {
        host.announce(
            protocol.at("" + server.address().getPort())
                + (address.equals(ListenAddress.ALL) ? ", at all addresses" : ""));
        if (untilEndOfInput) {
          Thread.ofPlatform().daemon().start(() -> awaitEndOfInput(shutdown));
        }
        shutdown.await();
        return ExitCode.OK;
      } catch (InterruptedException e) {
        return interrupts.exitCode();
      }
    }
  }

  private void startBranches(BranchHost host, Consumer<String> log)
      throws CommandException, ConfigurationException {
    for (String each : names()) {
      Store store = dataOptions.open(each + "-" + port, suffix(each), log);
      host.add(each, store, logOptions.open(suffix(each), log));
    }
    for (String each : names()) {
      try {
        host.start(each);
      } catch (Store.StoreException e) {
        throw dataOptions.unusable(each + "-" + port, suffix(each), e);
      }
    }
  }

  /** Several branches share --data and --log, so each adds its name to these paths. */
  private String suffix(String branch) {
    return names().size() == 1 ? "" : branch;
  }

  private List<String> names() {
    return List.of(name.split(",", -1));
  }

  private void check() {
    try {
      Topology.complete(names(), ChannelOrder.FIFO);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    UsageErrors.require(
        spec, Set.copyOf(names()).size() == names().size(), name + " contains a name twice");
    UsageErrors.require(
        spec,
        names().size() <= Bank.MAX_MEMBERS,
        "a bank can have at most %d branches".formatted(Bank.MAX_MEMBERS));
    UsageErrors.require(
        spec, port >= 0 && port <= 65_535, "port " + port + " is not between 1 and 65535");
  }

  private String address(TransportProtocol protocol) {
    if (bind != null) {
      return ListenAddress.checked(spec, protocol, bind, insecure || tls.isGiven());
    }
    return insecure || ListenAddress.hasTlsOption(spec)
        ? ListenAddress.ALL
        : ListenAddress.LOOPBACK;
  }

  private static void awaitEndOfInput(ShutdownLatch shutdown) {
    try {
      System.in.transferTo(java.io.OutputStream.nullOutputStream());
    } catch (IOException e) {
      // Treat a read error like the end of input.
    }
    shutdown.request();
  }
}
