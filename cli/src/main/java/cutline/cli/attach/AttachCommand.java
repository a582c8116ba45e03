package cutline.cli.attach;

import cutline.bank.BankAddress;
import cutline.bank.BankConnection;
import cutline.bank.ControllerException;
import cutline.bank.config.ConfigurationException;
import cutline.bank.config.Member;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.HostPort;
import cutline.cli.command.Interrupts;
import cutline.cli.command.Protocol;
import cutline.cli.command.TlsChoice;
import cutline.cli.command.TransportChoice;
import cutline.cli.command.Usage;
import cutline.cli.running.RunningBanks;
import cutline.cli.running.RunningBanks.Running;
import cutline.cli.terminal.Colors;
import cutline.cli.terminal.ProgressBar;
import cutline.runtime.Network;
import cutline.runtime.Ticker;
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

public abstract class AttachCommand implements Callable<Integer> {

  @Spec CommandSpec spec = CommandSpec.create();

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

  @Mixin private TransportChoice transport = new TransportChoice();
  @Mixin private TlsChoice tls = new TlsChoice();

  @Override
  public final Integer call() throws Exception {
    check(spec);
    Usage.require(spec, !timeout.isZero(), "--timeout must be greater than 0s");
    Interrupts interrupts = new Interrupts();
    try (Attachment found = attach()) {
      return run(found, Colors.chosen(spec));
    } catch (InterruptedException e) {
      return interrupts.exitCode();
    }
  }

  protected void check(CommandSpec command) throws CommandException {}

  protected abstract int run(Attachment bank, Colors colors) throws Exception;

  private Attachment attach()
      throws CommandException, ConfigurationException, ControllerException, InterruptedException {
    List<Running> running = new RunningBanks().list();
    InetSocketAddress named = bank;
    if (named != null) {
      running = running.stream().filter(each -> isAt(each.bank(), named)).toList();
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
    Network network = tls.open(Protocol.of(only.bank().order()));
    return new Attachment(network, only.bank(), only.supervisor(), timeout);
  }

  private static boolean isAt(BankAddress bank, InetSocketAddress address) {
    InetSocketAddress resolved = new InetSocketAddress(address.getHostString(), address.getPort());
    return bank.members().stream()
        .anyMatch(member -> new InetSocketAddress(member.host(), member.port()).equals(resolved));
  }

  private static String describe(BankAddress bank) {
    Member first = bank.members().getFirst();
    return "--bank %s%s ($%,d, %s)"
        .formatted(
            HostPort.text(first.host(), first.port()),
            TransportChoice.option(Protocol.of(bank.order())),
            bank.total(),
            StatusText.members(bank));
  }

  private Attachment ask(InetSocketAddress member)
      throws CommandException, ConfigurationException, ControllerException, InterruptedException {
    Network network = tls.open(transport.protocol());
    try {
      BankAddress found =
          BankConnection.find(
              HostPort.text(member.getHostString(), member.getPort()),
              (_, dialer) -> network.dial(member, dialer),
              timeout,
              Ticker.system());
      return new Attachment(network, found, null, timeout);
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
    try (ProgressBar progress = new ProgressBar()) {
      BankStatus status = BankStatus.ask(connection, 1, timeout, progress);
      if (status.statuses().isEmpty()) {
        throw new CommandException(
            ExitCode.NETWORK, "no member of the bank answered: " + status.absence());
      }
      return status.statuses().firstEntry().getKey();
    }
  }
}
