package cutline.cli.client;

import cutline.bank.BankDefinition;
import cutline.bank.MemberNode;
import cutline.bank.MemberEnvironment;
import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.config.ClientsConfig;
import cutline.bank.config.ClientsFile;
import cutline.bank.config.Member;
import cutline.cli.command.CommandException;
import cutline.cli.command.End;
import cutline.cli.command.Interrupts;
import cutline.cli.command.LibraryLog;
import cutline.cli.command.Listening;
import cutline.cli.command.LogChoice;
import cutline.cli.command.SafeName;
import cutline.cli.command.StoreChoice;
import cutline.cli.command.TlsChoice;
import cutline.cli.command.TransportChoice;
import cutline.cli.command.Usage;
import cutline.cli.snapshots.ArchiveChoice;
import cutline.cli.snapshots.SnapshotTally;
import cutline.cli.terminal.Prompt;
import cutline.cli.terminal.Terminals;
import cutline.cli.web.BankPage;
import cutline.cli.web.WebChoice;
import cutline.operations.TransportProtocol;
import cutline.operations.RunningBanks;
import cutline.operations.log.LocalLogWriter;
import cutline.operations.member.ClientLog;
import cutline.runtime.Network;
import cutline.runtime.Store;
import cutline.runtime.Ticker;
import cutline.runtime.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jline.reader.impl.completer.ArgumentCompleter;
import org.jline.reader.impl.completer.StringsCompleter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "client",
    description = {
      "Starts a client of a bank that needs no controller.",
      "Start clients in any order. Commands run as soon as you type them; without a terminal,"
          + " they are read from standard input and run one by one.",
      "If you restart a client with the same data directory, it resumes where it left off, even"
          + " if it was killed."
    },
    mixinStandardHelpOptions = true)
public final class ClientCommand implements Callable<Integer> {

  private static final Duration READER_TIMEOUT = Duration.ofSeconds(1);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "ID", description = "The id of this client in FILE.")
  private String id = "";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      defaultValue = "config.json",
      description = "Configuration of all clients (default: ${DEFAULT-VALUE}).")
  private Path file = Path.of("");

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "How long a snapshot waits for clients (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description =
          "The address to listen on (default: the client's host in FILE if that is localhost or a loopback address; otherwise, all addresses).")
  private @Nullable String bind;

  @Option(
      names = "--insecure",
      description =
          "Let other machines connect without --tls. Anyone who can connect can then control the bank.")
  private boolean insecure;

  @Option(names = "--quiet", description = "Do not log transfers or the steps of snapshots.")
  private boolean quiet;

  @Mixin private LogChoice logChoice = new LogChoice();
  @Mixin private StoreChoice storeChoice = new StoreChoice();
  @Mixin private ArchiveChoice archiveChoice = new ArchiveChoice();
  @Mixin private WebChoice webChoice = new WebChoice();
  @Mixin private TransportChoice transportChoice = new TransportChoice();
  @Mixin private TlsChoice tls = new TlsChoice();

  @Override
  public Integer call() throws Exception {
    storeChoice.prepare();
    Usage.require(spec, !timeout.isZero(), "--timeout must be greater than 0s");
    ClientsConfig config = ClientsFile.read(file);
    TransportProtocol protocol =
        transportChoice.chosen().or(() -> config.order().map(TransportProtocol::of)).orElse(TransportProtocol.TCP);
    Member self = config.member(id, file);
    // The configuration file overrides CUTLINE_TLS, because this variable names the certificate of
    // a program that controls a bank, not of a client.
    if (!Listening.hasTlsOption(spec)) {
      config.tls().ifPresent(all -> tls.set(file.resolveSibling(all).resolve(SafeName.of(id))));
    }
    String address = address(protocol, config, self);
    tls.requireOwner(List.of(id));
    SecureRandom random = new SecureRandom();
    BankDefinition bank = BankDefinition.of(config, random).withOrder(protocol.order());
    Interrupts interrupts = new Interrupts();
    End end = new End();
    try (ClientConsole console = console(bank);
        LocalLogWriter eventLog = logChoice.open("", console::log);
        Store store = storeChoice.open("client-" + id, "", console::log);
        Network network = tls.open(protocol)) {
      LibraryLog.to(console::log);
      MemberNode process =
          new MemberNode(
              id,
              bank,
              new MemberEnvironment(
                  of -> network.transport(of.address().sockets()),
                  network.order(),
                  store,
                  Ticker.system(),
                  Clock.systemUTC(),
                  storeChoice.executor(network.executor()),
                  random::nextLong,
                  new ClientLog(id, console::log, quiet, end::halted, eventLog),
                  true,
                  false));
      SnapshotArchiver archiver = archiveChoice.archiver(console::log);
      ClientPrompt prompt = new ClientPrompt(process, timeout, archiver, console);
      CompletableFuture<Transport.Acceptor> acceptor = new CompletableFuture<>();
      try (BankPage _ =
              BankPage.open(
                  webChoice, tls, bank.address(), "clients", timeout, archiver, console::log);
          Network.Server server =
              Listening.listen(
                  network,
                  address,
                  self.port(),
                  connection -> acceptor.join().accepted(connection))) {
        String port = protocol.at("" + server.address().getPort());
        String where =
            address.equals(Listening.ALL) ? port + ", at all addresses" : address + ":" + port;
        console.log(
            "Client %s of %d listening on %s. Balance: $%,d"
                .formatted(id, bank.members().size(), where, process.balance()));
        acceptor.complete(process.start());
        return work(process, prompt, console, end, interrupts);
      }
    } catch (Store.StoreException e) {
      throw storeChoice.unusable("client-" + id, "", e);
    }
  }

  private String address(TransportProtocol protocol, ClientsConfig config, Member self) {
    if (bind != null) {
      return Listening.checked(spec, protocol, bind, insecure || tls.isGiven());
    }
    if (self.isLoopback()) {
      return self.host();
    }
    Usage.require(
        spec,
        insecure || Listening.hasTlsOption(spec) || config.tls().isPresent(),
        "%s lists client %s at %s, so other machines must be able to connect; add --tls DIR (see ./cutline certificates), or `--insecure` to let anyone connect"
            .formatted(file, id, self.host()));
    return Listening.ALL;
  }

  private static int work(
      MemberNode process,
      ClientPrompt prompt,
      ClientConsole console,
      End end,
      Interrupts interrupts)
      throws CommandException, InterruptedException {
    RunningBanks banks = new RunningBanks();
    banks.add(process.bank().address(), console::log);
    if (console.isInteractive()) {
      console.log("Type snapshot to take a snapshot, or help to list all commands.");
    }
    Thread reader =
        Thread.ofPlatform()
            .name("console")
            .daemon()
            .start(() -> {
              try {
                prompt.run();
              } catch (InterruptedException e) {
                interrupts.typed();
              } catch (ExecutionException | RuntimeException | Error e) {
                end.failed(e);
              }
              end.reached();
            });
    try {
      end.await();
    } catch (InterruptedException e) {
      // The exit code will show that the client was interrupted.
    } finally {
      banks.remove();
      reader.interrupt();
      if (console.isInteractive()) {
        reader.join(READER_TIMEOUT); // The reader's thread restores the terminal.
      }
      process.close();
      console.log("Client %s stopped. Balance: $%,d".formatted(process.name(), process.balance()));
    }
    SnapshotTally tally = prompt.tally();
    return interrupts.wasCaught() ? tally.exitCode(interrupts.exitCode()) : tally.exitCode();
  }

  private static ClientConsole console(BankDefinition bank) throws IOException {
    return Terminals.isInput() && Terminals.isOutput()
        ? new TerminalConsole(
            new Prompt(
                new ArgumentCompleter(
                    new StringsCompleter(ClientPrompt.words()),
                    new StringsCompleter(bank.names()))))
        : new PlainConsole();
  }
}
