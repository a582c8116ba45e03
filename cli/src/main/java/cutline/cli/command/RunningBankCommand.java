package cutline.cli.command;

import cutline.bank.config.BankAddress;
import cutline.bank.config.ConfigurationException;
import cutline.bank.config.Member;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.ControllerException;
import cutline.cli.terminal.Colors;
import cutline.cli.terminal.ProgressBar;
import cutline.cli.text.Formats;
import cutline.operations.RunningBanks;
import cutline.operations.RunningBanks.Running;
import cutline.operations.TransportProtocol;
import cutline.operations.remote.BankStatus;
import cutline.operations.remote.RemoteBank;
import cutline.runtime.network.Network;
import cutline.runtime.time.Ticker;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that first finds a running bank. */
public abstract class RunningBankCommand implements Callable<Integer> {

  @Spec protected CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--bank",
      paramLabel = "HOST:PORT",
      converter = HostPort.class,
      description = "Any member of the bank. Needed if you run several banks.")
  private @Nullable InetSocketAddress bank;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "How long to wait for members (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Mixin private TransportOptions transport = new TransportOptions();
  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  public final Integer call() throws Exception {
    check(spec);
    UsageErrors.require(spec, !timeout.isZero(), "--timeout must be greater than 0s");
    Interrupts interrupts = new Interrupts();
    try (RemoteBank found = attach()) {
      return run(found, Colors.chosen(spec));
    } catch (InterruptedException e) {
      return interrupts.exitCode();
    }
  }

  protected void check(CommandSpec command) throws CommandException {}

  protected abstract int run(RemoteBank bank, Colors colors) throws Exception;

  private RemoteBank attach() throws Exception {
    List<Running> running = new RunningBanks().list();
    InetSocketAddress named = bank;
    if (named != null) {
      running = running.stream().filter(each -> each.hasMemberAt(named)).toList();
      if (running.size() != 1) {
        return ask(named);
      }
    }
    if (running.isEmpty()) {
      throw new CommandException(
          ExitCode.NETWORK,
          "you are not running a bank here: start one with `./cutline demo`, or give the address of"
              + " any bank member with --bank HOST:PORT");
    }
    if (running.size() > 1) {
      throw new CommandException(
          ExitCode.USAGE,
          "you are running several banks here; choose one: "
              + running.stream()
                  .map(each -> describe(each.bank()))
                  .collect(Collectors.joining(", ")));
    }
    Running only = running.getFirst();
    Network network = tls.open(TransportProtocol.of(only.bank().order()));
    return new RemoteBank(network, only.bank(), timeout);
  }

  private static String describe(BankAddress bank) {
    Member first = bank.members().getFirst();
    return "--bank %s%s ($%,d, %s)"
        .formatted(
            HostPort.text(first.host(), first.port()),
            TransportOptions.option(TransportProtocol.of(bank.order())),
            bank.total(),
            Formats.members(bank));
  }

  private RemoteBank ask(InetSocketAddress member) throws Exception {
    Network network = tls.open(transport.protocol());
    try {
      BankAddress found =
          BankConnection.find(
              HostPort.text(member.getHostString(), member.getPort()),
              (_, dialer) -> network.dial(member, dialer),
              timeout,
              Ticker.system());
      return new RemoteBank(network, found, timeout);
    } catch (ConfigurationException | ControllerException | InterruptedException e) {
      network.close();
      throw e;
    }
  }

  protected static String member(
      String option, @Nullable String name, BankConnection connection, Duration timeout)
      throws CommandException, InterruptedException {
    List<String> names = connection.bank().names();
    if (name != null && !names.contains(name)) {
      throw new CommandException(
          ExitCode.USAGE,
          "%s %s: no such member; the members are %s"
              .formatted(option, name, String.join(", ", names)));
    }
    if (name != null) {
      return name;
    }
    BankStatus status = status(connection, 1, timeout);
    if (status.statuses().isEmpty()) {
      throw new CommandException(
          ExitCode.NETWORK, "no member of the bank answered: " + status.absence());
    }
    return status.statuses().firstEntry().getKey();
  }

  protected static BankStatus status(BankConnection connection, int wanted, Duration timeout)
      throws InterruptedException {
    int members = connection.bank().members().size();
    try (ProgressBar progress = new ProgressBar()) {
      return BankStatus.ask(
          connection, wanted, timeout, answered -> progress.show("members", answered, members));
    }
  }
}
