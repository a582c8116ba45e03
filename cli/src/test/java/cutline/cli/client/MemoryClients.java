package cutline.cli.client;

import static org.awaitility.Awaitility.await;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.client.Client;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.TransferSchedule;
import cutline.bank.member.MemberEnvironment;
import cutline.cli.testing.SocketBank;
import cutline.core.ChannelOrder;
import cutline.operations.log.MemberEventWriter;
import cutline.operations.member.ClientLog;
import cutline.operations.member.StoreLocation;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs three clients in this JVM. The test controls client 1. No client sends money automatically.
 */
final class MemoryClients implements AutoCloseable {

  private static final TrafficSettings STILL =
      new TrafficSettings(
          new TransferSchedule.Regular(Duration.ofSeconds(10), 0.2), DurationRange.NONE, 100, 1);

  final Queue<String> logged = new ConcurrentLinkedQueue<>();
  final ClientPrompt prompt;
  final Queue<String> typed = new ConcurrentLinkedQueue<>();
  private final Queue<String> results = new ConcurrentLinkedQueue<>();
  private final Queue<String> remarks = new ConcurrentLinkedQueue<>();
  private final MemoryNetwork network = new MemoryNetwork();
  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong nonces = new AtomicLong();
  private final BankDefinition bank;
  private final Map<String, Client> processes = new TreeMap<>();
  private final Client first;

  MemoryClients(Duration timeout, String... others) throws Exception {
    this(new MemoryStore(), timeout, others);
  }

  /** {@code store} is the store of client 1. */
  MemoryClients(Store store, Duration timeout, String... others) throws Exception {
    List<Member> members = new ArrayList<>();
    for (String id : List.of("1", "2", "3")) {
      members.add(new Member(id, "memory", 9100 + members.size() + 1));
    }
    bank = BankDefinition.ofClients(members, List.of(1_000L, 1_000L, 1_000L), STILL);
    first = start("1", store, logged);
    prompt = new ClientPrompt(first, timeout, SnapshotArchiver.NONE, new RecordingIo());
    for (String other : others) {
      start(other);
    }
  }

  void start(String id) throws Exception {
    start(id, new MemoryStore(), new ConcurrentLinkedQueue<>());
    awaitPeer(id, true);
  }

  private Client start(String id, Store store, Queue<String> log) throws Exception {
    Client process =
        new Client(
            id,
            bank,
            new MemberEnvironment(
                _ -> network.transport(id),
                ChannelOrder.FIFO,
                store,
                Ticker.system(),
                Clock.systemUTC(),
                executor,
                nonces::incrementAndGet,
                new ClientLog(
                    id,
                    new StoreLocation("its memory", "start them again"),
                    log::add,
                    false,
                    (_, _) -> {},
                    MemberEventWriter.NONE),
                true,
                false));
    processes.put(id, process);
    network.listen(id, process.start());
    return process;
  }

  void kill(String id) throws Exception {
    network.leave(id);
    Client process = processes.remove(id);
    if (process != null) {
      process.close();
    }
    awaitPeer(id, false);
  }

  private void awaitPeer(String id, boolean isOnline) {
    await()
        .atMost(SocketBank.TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .until(() ->
            first.status().get().peers().stream()
                .filter(peer -> peer.name().equals(id))
                .allMatch(peer -> peer.isConnected() == isOnline));
  }

  void type(String... lines) throws Exception {
    typed.addAll(List.of(lines));
    prompt.run();
  }

  List<String> answers() {
    return take(results);
  }

  List<String> remarks() {
    return take(remarks);
  }

  private static List<String> take(Queue<String> lines) {
    List<String> all = new ArrayList<>();
    for (String line = lines.poll(); line != null; line = lines.poll()) {
      all.add(line);
    }
    return all;
  }

  private final class RecordingIo implements ClientIo {

    @Override
    public boolean isInteractive() {
      return false;
    }

    @Override
    public @Nullable String readLine() {
      return typed.poll();
    }

    @Override
    public void result(String lines) {
      lines.lines().forEach(results::add);
    }

    @Override
    public void log(String line) {
      remarks.add(line);
    }

    @Override
    public void close() {}
  }

  @Override
  public void close() {
    processes.values().forEach(Client::close);
    executor.shutdownNow();
  }
}
