package cutline.operations.member;

import cutline.bank.branch.Branch;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.member.MemberEnvironment;
import cutline.operations.RunningBanks;
import cutline.operations.log.MemberEventWriter;
import cutline.runtime.HaltCause;
import cutline.runtime.Network;
import cutline.runtime.Store;
import cutline.runtime.Ticker;
import cutline.runtime.Transport;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.node.SharedAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs one or more branches in this process. They share a port, and reach each other in memory. */
public final class BranchHost implements AutoCloseable {

  /**
   * {@code onlyBank} is the id of the only bank that the branches may join; {@code null} for any.
   */
  public record Settings(@Nullable String onlyBank, boolean quiet, boolean keepsLedger) {}

  private record Storage(Store store, MemberEventWriter eventLog) {}

  private final Network network;
  private final Supplier<ScheduledExecutorService> newThread;
  private final Settings settings;
  private final Consumer<String> lines;
  private final BiConsumer<HaltCause, String> halted;
  private final NarrationLimit narrationLimit;
  private final MemoryNetwork inside = new MemoryNetwork();
  private final RunningBanks banks = new RunningBanks();
  private final List<ScheduledExecutorService> threads = new ArrayList<>();
  private final Map<String, Storage> storages = new LinkedHashMap<>();
  private final Map<String, Branch> branches = new LinkedHashMap<>();
  private boolean isAnnounced;

  public BranchHost(
      Network network,
      Supplier<ScheduledExecutorService> newThread,
      Settings settings,
      Consumer<String> lines,
      BiConsumer<HaltCause, String> halted) {
    this.network = network;
    this.newThread = newThread;
    this.settings = settings;
    this.lines = lines;
    this.narrationLimit = new NarrationLimit(lines, Ticker.system());
    this.halted = halted;
  }

  /** Adds a branch. The host closes its store and its event log in the end. */
  public void add(String name, Store store, MemberEventWriter eventLog) {
    storages.put(name, new Storage(store, eventLog));
  }

  /** Starts a branch that has been {@linkplain #add added}. See {@link Branch#start}. */
  public void start(String name) throws Store.StoreException {
    // More threads than processors would only compete with each other.
    if (threads.size() < Runtime.getRuntime().availableProcessors()) {
      threads.add(newThread.get());
    }
    Storage storage = Objects.requireNonNull(storages.get(name));
    MemberEnvironment environment =
        new MemberEnvironment(
            bank -> transport(name, bank),
            network.order(),
            storage.store(),
            Ticker.system(),
            Clock.systemUTC(),
            threads.get(branches.size() % threads.size()),
            new SecureRandom()::nextLong,
            new BranchLog(
                name, lines, settings.quiet(), narrationLimit, banks, halted, storage.eventLog()),
            !settings.quiet(),
            settings.keepsLedger());
    Branch branch = Branch.start(name, environment, settings.onlyBank());
    inside.listen(name, branch.acceptor());
    branches.put(name, branch);
  }

  /** Reaches the branches with the same address in memory, and all others over the network. */
  private Transport transport(String name, BankDefinition bank) {
    Member self = bank.members().get(bank.names().indexOf(name));
    Set<String> neighbors =
        bank.members().stream()
            .filter(each -> each.host().equals(self.host()) && each.port() == self.port())
            .map(Member::name)
            .collect(Collectors.toSet());
    Transport near = inside.transport(name);
    Transport far = network.transport(bank.address().sockets());
    return (peer, dialer) -> (neighbors.contains(peer) ? near : far).dial(peer, dialer);
  }

  /** Accepts connections for all branches that have been started. */
  public Transport.Acceptor acceptor() {
    SequencedMap<String, Transport.Acceptor> acceptors = new LinkedHashMap<>();
    branches.forEach((name, branch) -> acceptors.put(name, branch.acceptor()));
    return new SharedAddress(acceptors);
  }

  /** Logs where the branches are listening. */
  public void announce(String port) {
    isAnnounced = true;
    long pid = ProcessHandle.current().pid();
    branches.forEach((name, branch) -> {
      String state = branch.hasJoined() ? "resuming" : "waiting for controller";
      lines.accept("%s listening on %s, process %d, %s".formatted(name, port, pid, state));
    });
  }

  /** Stops the branches. If they were announced, logs their final balances. */
  @Override
  public void close() {
    storages.forEach((name, storage) -> {
      Branch branch = branches.get(name);
      if (branch != null) {
        branch.close();
      }
      storage.store().close();
      storage.eventLog().close();
      if (branch != null && isAnnounced) {
        OptionalLong balance = branch.lastBalance();
        String last = balance.isEmpty() ? "" : ". Balance: $%,d".formatted(balance.getAsLong());
        lines.accept(name + " stopped" + last);
      }
    });
    banks.remove();
  }
}
