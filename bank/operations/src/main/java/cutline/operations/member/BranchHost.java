package cutline.operations.member;

import cutline.bank.MemberEnvironment;
import cutline.operations.RunningBanks;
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
import java.util.SequencedMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs one or more branches in this process. They share a port, and reach each other in memory. */
public final class BranchHost {

  /**
   * {@code onlyBank} is the id of the only bank that the branches may join, or {@code null} for any
   * bank.
   */
  public record Options(@Nullable String onlyBank, boolean quiet, boolean keepsLedger) {}

  private final Network network;
  private final Supplier<ScheduledExecutorService> newThread;
  private final Options options;
  private final Consumer<String> lines;
  private final BiConsumer<HaltCause, String> halted;
  private final NarrationLimit stories;
  private final MemoryNetwork inside = new MemoryNetwork();
  private final RunningBanks banks = new RunningBanks();
  private final List<ScheduledExecutorService> threads = new ArrayList<>();
  private final SequencedMap<String, Transport.Acceptor> acceptors = new LinkedHashMap<>();

  public BranchHost(
      Network network,
      Supplier<ScheduledExecutorService> newThread,
      Options options,
      Consumer<String> lines,
      BiConsumer<HaltCause, String> halted) {
    this.network = network;
    this.newThread = newThread;
    this.options = options;
    this.lines = lines;
    this.stories = new NarrationLimit(lines, Ticker.system());
    this.halted = halted;
  }

  public void start(HostedBranch branch) throws Store.StoreException {
    // More threads than processors would only compete with each other.
    if (threads.size() < Runtime.getRuntime().availableProcessors()) {
      threads.add(newThread.get());
    }
    MemberEnvironment environment =
        new MemberEnvironment(
            joined -> branch.transport(joined, inside, network),
            network.order(),
            branch.store,
            Ticker.system(),
            Clock.systemUTC(),
            threads.get(acceptors.size() % threads.size()),
            new SecureRandom()::nextLong,
            new BranchLog(
                branch.name, lines, options.quiet(), stories, banks, halted, branch.eventLog),
            !options.quiet(),
            options.keepsLedger());
    Transport.Acceptor acceptor = branch.start(environment, options.onlyBank());
    inside.listen(branch.name, acceptor);
    acceptors.put(branch.name, acceptor);
  }

  /** Accepts connections for all branches that have been started. */
  public Transport.Acceptor acceptor() {
    return new SharedAddress(acceptors);
  }

  /** Removes this process from the list of running banks. */
  public void unregister() {
    banks.remove();
  }
}
