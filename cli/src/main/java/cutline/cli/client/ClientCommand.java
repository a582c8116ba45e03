package cutline.cli.client;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.client.Client;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.ClientsConfig;
import cutline.bank.config.ClientsFile;
import cutline.bank.config.Member;
import cutline.bank.member.MemberEnvironment;
import cutline.cli.command.CommandException;
import cutline.cli.command.DependencyLog;
import cutline.cli.command.FileNames;
import cutline.cli.command.Interrupts;
import cutline.cli.command.ListenAddress;
import cutline.cli.command.LogOptions;
import cutline.cli.command.MemberPort;
import cutline.cli.command.ShutdownLatch;
import cutline.cli.command.StoreOptions;
import cutline.cli.command.TlsOptions;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.cli.snapshots.ArchiveOptions;
import cutline.cli.snapshots.SnapshotTally;
import cutline.cli.terminal.Prompt;
import cutline.cli.terminal.Terminals;
import cutline.cli.web.BankPage;
import cutline.cli.web.WebOptions;
import cutline.operations.RunningBanks;
import cutline.operations.TransportProtocol;
import cutline.operations.log.MemberEventWriter;
import cutline.operations.member.ClientLog;
import cutline.runtime.network.Network;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Callable;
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

  @Mixin private LogOptions logOptions = new LogOptions();
  @Mixin private StoreOptions storeOptions = new StoreOptions();
  @Mixin private ArchiveOptions archiveOptions = new ArchiveOptions();
  @Mixin private WebOptions webOptions = new WebOptions();
  @Mixin private TransportOptions transportOptions = new TransportOptions();
  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  public Integer call() throws Exception {
    storeOptions.prepare("client-" + id);
    UsageErrors.require(spec, !timeout.isZero(), "--timeout must be greater than 0s");
    ClientsConfig config = ClientsFile.read(file);
    TransportProtocol protocol =
        transportOptions
            .chosen()
            .or(() -> config.order().map(TransportProtocol::of))
            .orElse(TransportProtocol.TCP);
    Member self = config.member(id, file);
    // The configuration file overrides CUTLINE_TLS, because this variable names the certificate of
    // a program that controls a bank, not of a client.
    if (!ListenAddress.hasTlsOption(spec)) {
      config.tls().ifPresent(all -> tls.set(file.resolveSibling(all).resolve(FileNames.of(id))));
    }
    String address = address(protocol, config, self);
    tls.requireOwner(id);
    SecureRandom random = new SecureRandom();
    BankDefinition bank = Client.bank(config, random).withOrder(protocol.order());
    Interrupts interrupts = new Interrupts();
    ShutdownLatch shutdown = new ShutdownLatch();
    try (ClientIo io = openIo(bank);
        MemberEventWriter eventLog = logOptions.open(io::log);
        Network network = tls.open(protocol);
        MemberPort listening = new MemberPort(network, address, self.port());
        Store store =
            storeOptions.open(
                id, line -> io.log(line.startsWith(id + " ") ? "Client " + line : line))) {
      DependencyLog.to(io::log);
      MemberEnvironment environment =
          new MemberEnvironment(
              of -> network.transport(of.address().sockets()),
              network.order(),
              store,
              Ticker.system(),
              Clock.systemUTC(),
              storeOptions.executor(network.executor()),
              random::nextLong,
              new ClientLog(
                  id, storeOptions.location(), io::log, quiet, shutdown::halted, eventLog),
              true,
              false);
      Client client = new Client(id, bank, environment);
      SnapshotArchiver archiver = archiveOptions.archiver(io::log);
      ClientPrompt prompt = new ClientPrompt(client, timeout, archiver, io);
      try (BankPage _ =
          BankPage.open(webOptions, tls, bank.address(), "clients", timeout, archiver, io::log)) {
        String port = protocol.at("" + listening.number());
        String where =
            address.equals(ListenAddress.ALL) ? port + ", at all addresses" : address + ":" + port;
        io.log(
            "Client %s of %d listening on %s. Balance: $%,d"
                .formatted(id, bank.members().size(), where, client.balance()));
        try (Network.Server _ = listening.serve(client.start())) {
          return runPrompt(client, prompt, io, shutdown, interrupts);
        }
      }
    } catch (Store.StoreException e) {
      throw storeOptions.unusable(e);
    }
  }

  private String address(TransportProtocol protocol, ClientsConfig config, Member self) {
    if (bind != null) {
      return ListenAddress.checked(spec, protocol, bind, insecure || tls.isGiven());
    }
    if (self.isLoopback()) {
      return self.host();
    }
    UsageErrors.require(
        spec,
        insecure || ListenAddress.hasTlsOption(spec) || config.tls().isPresent(),
        "%s lists client %s at %s, so other machines must be able to connect; add --tls DIR (see ./cutline certificates), or `--insecure` to let anyone connect"
            .formatted(file, id, self.host()));
    return ListenAddress.ALL;
  }

  private static int runPrompt(
      Client client,
      ClientPrompt prompt,
      ClientIo io,
      ShutdownLatch shutdown,
      Interrupts interrupts)
      throws CommandException, InterruptedException {
    RunningBanks banks = new RunningBanks();
    banks.add(client.bank().address(), io::log);
    if (io.isInteractive()) {
      io.log("Type snapshot to take a snapshot, or help to list all commands.");
    }
    Thread reader =
        Thread.ofPlatform()
            .name("prompt")
            .daemon()
            .start(() -> {
              try {
                prompt.run();
              } catch (InterruptedException e) {
                interrupts.typed();
              } catch (ExecutionException | RuntimeException | Error e) {
                shutdown.failed(e);
              }
              shutdown.request();
            });
    try {
      shutdown.await();
    } catch (InterruptedException e) {
      // The exit code will show that the client was interrupted.
    } finally {
      banks.remove();
      reader.interrupt();
      if (io.isInteractive()) {
        reader.join(READER_TIMEOUT); // The reader's thread restores the terminal.
      }
      client.close();
      String last = shutdown.hasHalted() ? "" : ". Balance: $%,d".formatted(client.balance());
      io.log("Client " + client.id() + " stopped" + last);
    }
    SnapshotTally tally = prompt.tally();
    return interrupts.wasCaught() ? tally.exitCode(interrupts.exitCode()) : tally.exitCode();
  }

  private static ClientIo openIo(BankDefinition bank) throws IOException {
    return Terminals.isInput() && Terminals.isOutput()
        ? new TerminalIo(
            new Prompt(
                new ArgumentCompleter(
                    new StringsCompleter(ClientPrompt.words()),
                    new StringsCompleter(bank.names()))))
        : new ScriptIo();
  }
}
