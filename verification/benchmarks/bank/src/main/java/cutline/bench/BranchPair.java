package cutline.bench;

import cutline.bank.BankDefinition;
import cutline.bank.BankProcess;
import cutline.bank.ProcessEnvironment;
import cutline.bank.ProcessLog;
import cutline.bank.ProcessStatus;
import cutline.bank.config.Member;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.Traffic;
import cutline.operations.Protocol;
import cutline.rocksdb.RocksDbStore;
import cutline.runtime.Batch;
import cutline.runtime.HaltCause;
import cutline.runtime.Network;
import cutline.runtime.Store;
import cutline.runtime.Ticker;
import cutline.runtime.Transport;
import cutline.runtime.Warning;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Two branches that use files and sockets, as {@code cutline branch} does, but run in the same JVM.
 * A single clock can therefore measure how long a transfer between them takes.
 */
final class BranchPair implements AutoCloseable {

  private static final long TOTAL = 1_000_000_000_000L;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  final BankProcess a;
  final BankProcess b;

  private final Path directory;
  private final Network network;
  private final List<Store> stores = new ArrayList<>();
  private volatile Histogram steps = new SynchronizedHistogram(3);
  private volatile LongConsumer whenReceived = _ -> {};

  BranchPair(Protocol protocol, Path directory, int accounts, Duration every) throws Exception {
    this.directory = directory;
    network = protocol.open();
    CompletableFuture<Transport.Acceptor> atA = new CompletableFuture<>();
    CompletableFuture<Transport.Acceptor> atB = new CompletableFuture<>();
    BankDefinition bank =
        BankDefinition.dealt(
                TOTAL,
                List.of(listen("A", atA), listen("B", atB)),
                accounts,
                Traffic.irregular(every, DurationRange.NONE, 1, 1))
            .withOrder(protocol.order());
    a = process("A", bank);
    b = process("B", bank);
    atA.complete(a.start());
    atB.complete(b.start());
  }

  private Member listen(String name, CompletableFuture<Transport.Acceptor> acceptor)
      throws IOException {
    Network.Server server =
        network.listen(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            connection -> acceptor.join().accepted(connection));
    return new Member(name, "127.0.0.1", server.address().getPort());
  }

  private BankProcess process(String name, BankDefinition bank) throws Exception {
    Steps thread = new Steps();
    Path data = Files.createTempDirectory(directory, "branch").resolve("data");
    Store store = new CommittingStore(RocksDbStore.open(data, System.err::println), thread);
    stores.add(store);
    return new BankProcess(
        name,
        bank,
        new ProcessEnvironment(
            _ -> network.transport(bank.address().sockets()),
            network.order(),
            store,
            Ticker.system(),
            Clock.systemUTC(),
            thread,
            new SecureRandom()::nextLong,
            new Log(),
            true,
            false));
  }

  void timeSteps(Histogram nanos) {
    steps = nanos;
  }

  /**
   * Calls {@code action} with the amount of each transfer, after the receiver has saved the
   * transfer.
   */
  void whenReceived(LongConsumer action) {
    whenReceived = action;
  }

  Duration snapshot() throws Exception {
    BankSnapshot snapshot = a.snapshot(TIMEOUT).get();
    if (!snapshot.snapshot().isComplete() || snapshot.isInconsistent()) {
      throw new IllegalStateException("not exact: " + snapshot);
    }
    return snapshot.took();
  }

  /**
   * Audits the bank without a snapshot: pauses transfers, waits until nothing is in flight, and
   * adds up all accounts. Returns how long the bank was paused.
   */
  Duration halt() throws Exception {
    long start = System.nanoTime();
    CompletableFuture<ProcessStatus> ofA = a.pause(true);
    CompletableFuture<ProcessStatus> ofB = b.pause(true);
    while (ofA.get().sent() + ofB.get().sent() > ofA.get().received() + ofB.get().received()) {
      ofA = a.status();
      ofB = b.status();
    }
    CompletableFuture<Long> sumOfA = a.accounts(LongStream::sum);
    long sum = b.accounts(LongStream::sum).get() + sumOfA.get();
    var _ = a.pause(false);
    var _ = b.pause(false);
    long end = System.nanoTime();
    if (sum != TOTAL) {
      throw new IllegalStateException("the bank has $%,d instead of $%,d".formatted(sum, TOTAL));
    }
    return Duration.ofNanos(end - start);
  }

  @Override
  public void close() {
    a.close();
    b.close();
    network.close();
    stores.forEach(Store::close);
  }

  private final class Steps extends ScheduledThreadPoolExecutor {

    private long stepStart;
    private boolean hasCommitted;

    Steps() {
      super(1, Thread.ofPlatform().name("process").daemon().factory());
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
      stepStart = System.nanoTime();
      hasCommitted = false;
    }

    @Override
    protected void afterExecute(Runnable task, Throwable thrown) {
      if (hasCommitted) {
        steps.recordValue(System.nanoTime() - stepStart);
      }
    }
  }

  private record CommittingStore(Store store, Steps thread) implements Store {

    @Override
    public void commit(Batch batch) throws StoreException {
      thread.hasCommitted = true;
      store.commit(batch);
    }

    @Override
    public void scan(String prefix, BiConsumer<String, byte[]> visitor) throws StoreException {
      store.scan(prefix, visitor);
    }

    @Override
    public void close() {
      store.close();
    }
  }

  private final class Log implements ProcessLog {

    @Override
    public void received(String from, long amount, long balance) {
      whenReceived.accept(amount);
    }

    @Override
    public void unreachable(String member, String sentence) {
      // Print nothing. Branch A can't reach branch B until branch B has started.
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
