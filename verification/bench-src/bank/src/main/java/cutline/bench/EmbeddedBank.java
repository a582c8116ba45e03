package cutline.bench;

import cutline.bank.client.Client;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.member.MemberCallbacks;
import cutline.bank.member.MemberEnvironment;
import cutline.bank.member.MemberStatus;
import cutline.operations.TransportProtocol;
import cutline.rocksdb.RocksDbStore;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.Warning;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A bank in this JVM, whose branches the benchmark can call directly. As in {@code cutline branch},
 * each branch has its own threads, sockets and store.
 */
final class EmbeddedBank implements AutoCloseable {

  private static final long TOTAL = 1_000_000_000_000L;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofNanos(200_000);

  final List<Client> branches = new ArrayList<>();
  final FrameCounter frames = new FrameCounter();

  private final List<Network> networks = new ArrayList<>();
  private final List<Store> stores = new ArrayList<>();

  /** An idle bank. If {@code directory} is {@code null}, it has no files. */
  EmbeddedBank(TransportProtocol protocol, int size, @Nullable Path directory) throws Exception {
    this(protocol, size, directory, null);
  }

  /** {@code received} gets the amount of each transfer, after the receiver has committed it. */
  EmbeddedBank(
      TransportProtocol protocol,
      int size,
      @Nullable Path directory,
      @Nullable LongConsumer received)
      throws Exception {
    List<Member> members = new ArrayList<>();
    List<CompletableFuture<Transport.Acceptor>> acceptors = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      CompletableFuture<Transport.Acceptor> acceptor = new CompletableFuture<>();
      acceptors.add(acceptor);
      networks.add(protocol.open());
      Network.Server server =
          networks
              .getLast()
              .listen(
                  Child.loopback(0),
                  connection -> frames.counting(acceptor.join().accepted(connection)));
      members.add(new Member("B%03d".formatted(i), "127.0.0.1", server.address().getPort()));
    }
    BankDefinition bank =
        BankDefinition.ofBranches(TOTAL, members, MeasuredBank.IDLE).withOrder(protocol.order());
    for (int i = 0; i < size; i++) {
      branches.add(
          new Client(
              members.get(i).name(), bank, environment(networks.get(i), directory, received)));
    }
    // A branch dials those with later names, so start the last one first.
    for (int i = size - 1; i >= 0; i--) {
      acceptors.get(i).complete(branches.get(i).start());
    }
  }

  private MemberEnvironment environment(
      Network network, @Nullable Path directory, @Nullable LongConsumer received) throws Exception {
    stores.add(
        directory == null
            ? new MemoryStore()
            : RocksDbStore.open(
                Files.createTempDirectory(directory, "branch"), System.err::println));
    return new MemberEnvironment(
        bank -> frames.counting(network.transport(bank.address().sockets())),
        network.order(),
        stores.getLast(),
        Ticker.system(),
        Clock.systemUTC(),
        directory == null
            ? network.executor()
            : Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory()),
        new SecureRandom()::nextLong,
        new Log(received == null ? _ -> {} : received),
        received != null,
        false);
  }

  /** Pays $1 to a random other branch. The future completes when the sender has committed. */
  CompletableFuture<?> pay(int from) {
    int to = (from + ThreadLocalRandom.current().nextInt(1, branches.size())) % branches.size();
    return branches
        .get(from)
        .transfer(branches.get(to).id(), 1)
        .thenAccept(refusal ->
            refusal.ifPresent(reason -> {
              throw new IllegalStateException("a transfer was refused: " + reason);
            }));
  }

  Duration snapshot() throws Exception {
    long start = System.nanoTime();
    return MeasuredBank.requireExact(branches.getFirst().snapshot(TIMEOUT).get(), start);
  }

  /** Waits until no money is in flight, and checks the balances. Stop all transfers first. */
  void readBalances() throws Exception {
    List<MemberStatus> all = ask(Client::status);
    while (all.stream().mapToLong(each -> each.sent() - each.received()).sum() > 0) {
      Thread.sleep(POLL_INTERVAL);
      all = ask(Client::status);
    }
    long sum = all.stream().mapToLong(MemberStatus::balance).sum();
    if (sum != TOTAL) {
      throw new IllegalStateException("the bank has $%,d instead of $%,d".formatted(sum, TOTAL));
    }
  }

  /** Asks all branches at once, and waits for their answers. */
  List<MemberStatus> ask(Function<Client, CompletableFuture<MemberStatus>> question)
      throws Exception {
    List<MemberStatus> answers = new ArrayList<>();
    for (var answer : branches.stream().map(question).toList()) {
      answers.add(answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
    return answers;
  }

  @Override
  public void close() {
    branches.forEach(Client::close);
    networks.forEach(Network::close);
    stores.forEach(Store::close);
  }

  private record Log(LongConsumer amounts) implements MemberCallbacks {

    @Override
    public void received(String from, long amount, long balance) {
      amounts.accept(amount);
    }

    @Override
    public void unreachable(String member, DialFailure failure, String sentence) {
      // The other branch is still starting.
    }

    @Override
    public void warning(Warning warning) {
      System.err.println(warning.sentence());
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      System.err.println(reason);
    }
  }
}
