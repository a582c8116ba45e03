package cutline.cli.branch;

import cutline.bank.branch.Branch;
import cutline.bank.config.Member;
import cutline.bank.member.MemberEnvironment;
import cutline.cli.command.CommandException;
import cutline.cli.command.DependencyLog;
import cutline.cli.command.ExitCode;
import cutline.cli.command.Interrupts;
import cutline.cli.command.ListenAddress;
import cutline.cli.command.LogOptions;
import cutline.cli.command.MemberPort;
import cutline.cli.command.ShutdownLatch;
import cutline.cli.command.StoreOptions;
import cutline.cli.command.TlsOptions;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.operations.RunningBanks;
import cutline.operations.TransportProtocol;
import cutline.operations.log.MemberEventWriter;
import cutline.operations.member.AsyncLog;
import cutline.operations.member.BranchLog;
import cutline.runtime.network.Network;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.OptionalLong;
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

  @Parameters(index = "0", paramLabel = "NAME", description = "The branch's name.")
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

  @Option(names = "--paused", hidden = true, description = "Resume with transfers paused.")
  private boolean paused;

  @Mixin private LogOptions logOptions = new LogOptions();
  @Mixin private StoreOptions storeOptions = new StoreOptions();
  @Mixin private TransportOptions transportOptions = new TransportOptions();
  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  public Integer call() throws Exception {
    storeOptions.prepare(name + "-" + port);
    TransportProtocol protocol = transportOptions.protocol();
    check();
    String address = address(protocol);
    tls.requireOwner(name);
    Interrupts interrupts = new Interrupts();
    if (untilEndOfInput) {
      // Ctrl-C reaches all processes in the terminal. Ignore it here, because the parent process
      // decides when to stop this process.
      Signals.register("INT", () -> {});
    }
    ShutdownLatch shutdown = new ShutdownLatch();
    RunningBanks banks = new RunningBanks();
    try (AsyncLog log = AsyncLog.onStandardError();
        Network network = tls.open(protocol);
        MemberPort listening = new MemberPort(network, address, port);
        Store store = storeOptions.open(name, log::line);
        MemberEventWriter eventLog = logOptions.open(log::line)) {
      DependencyLog.to(log::line);
      MemberEnvironment environment =
          new MemberEnvironment(
              bank -> network.transport(bank.address().sockets()),
              network.order(),
              store,
              Ticker.system(),
              Clock.systemUTC(),
              storeOptions.executor(network.executor()),
              new SecureRandom()::nextLong,
              new BranchLog(
                  name,
                  storeOptions.location(),
                  log::line,
                  quiet,
                  banks,
                  shutdown::halted,
                  eventLog),
              !quiet,
              ledger);
      try (Branch branch = Branch.start(name, environment, paused);
          Network.Server _ = listening.serve(branch.acceptor())) {
        run(branch, protocol.at("" + listening.number()) + reach(address), log::line, shutdown);
        return ExitCode.OK;
      }
    } catch (InterruptedException e) {
      return interrupts.exitCode();
    } catch (Store.StoreException e) {
      throw storeOptions.unusable(e);
    } finally {
      banks.remove();
    }
  }

  private static String reach(String address) {
    if (Member.isLoopbackHost(address)) {
      return ", at %s (this machine only)".formatted(address);
    }
    return address.equals(ListenAddress.ALL) ? ", at all addresses" : "";
  }

  private void run(Branch branch, String where, Consumer<String> log, ShutdownLatch shutdown)
      throws CommandException, InterruptedException {
    String state = branch.hasJoined() ? "" : ", waiting for controller";
    long pid = ProcessHandle.current().pid();
    log.accept("%s listening on %s, process %d%s".formatted(name, where, pid, state));
    if (untilEndOfInput) {
      Thread.ofPlatform().daemon().start(() -> awaitEndOfInput(shutdown));
    }
    try {
      shutdown.await();
    } finally {
      branch.close();
      OptionalLong balance = branch.lastBalance();
      String last =
          balance.isEmpty() || shutdown.hasHalted()
              ? ""
              : ". Balance: $%,d".formatted(balance.getAsLong());
      log.accept(name + " stopped" + last);
    }
  }

  private void check() {
    try {
      Member.requireValidName(name);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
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
