package cutline.bench;

import cutline.api.Application;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.GlobalSnapshot;
import cutline.api.Node;
import cutline.bench.Encoding.Ledger;
import cutline.bench.KeyedBank.Deposit;
import cutline.bench.KeyedBank.Totals;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/** A bank that uses only the library's public API, with the default settings. */
final class LibraryBank<S, M, V> implements KeyedBank {

  private static final List<String> NAMES =
      IntStream.range(0, BRANCHES).mapToObj(i -> "branch" + i).toList();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Encoding<S, M, V> encoding;
  private final List<Node<S, M, Branch>> nodes = new ArrayList<>();
  private final Path file;

  private final class Branch implements Application<S, M> {
    private long dollarsSent;

    @Override
    public void deliver(String from, M message, Context<M> context) {
      Deposit deposit = encoding.deposit().from().apply(message);
      if (deposit.dollars() > 0) {
        Map<String, V> accounts = context.keyedState("accounts", encoding.account().type());
        V stored = accounts.get(deposit.account());
        Account before = stored == null ? null : encoding.account().from().apply(stored);
        accounts.put(deposit.account(), encoding.account().to().apply(deposit.addTo(before)));
      }
      KeyedLoad.arrived(deposit);
      context.afterCommit(() -> KeyedLoad.committed(deposit));
    }

    @Override
    public S capture() {
      return encoding.ledger().to().apply(new Ledger(dollarsSent));
    }

    @Override
    public void restore(S state) {
      dollarsSent = encoding.ledger().from().apply(state).dollarsSent();
    }
  }

  private LibraryBank(Encoding<S, M, V> encoding, Path directory, @Nullable DataSource database)
      throws IOException {
    this.encoding = encoding;
    file = directory.resolve("snapshot");
    Map<String, String> peers = freeAddresses();
    for (String name : NAMES) {
      var node = Cutline.node(name, new Branch()).peers(peers).codec(encoding.codec());
      nodes.add(
          (database == null ? node.store(directory.resolve(name)) : node.store(database)).start());
    }
    nodes.forEach(node -> node.awaitPeers(TIMEOUT).join());
  }

  /**
   * The arguments are the number of accounts, a working directory, a codec and, optionally, a JDBC
   * URL.
   */
  static void main(String[] arguments) throws Exception {
    Logger.getLogger("").setLevel(Level.SEVERE); // The first nodes would warn about the later ones.
    LibraryBank<?, ?, ?> bank =
        new LibraryBank<>(
            Encoding.named(arguments[2]),
            Path.of(arguments[1]),
            arguments.length > 3 ? database(arguments[3]) : null);
    try {
      new KeyedLoad(bank, Integer.parseInt(arguments[0])).serve();
    } finally {
      bank.nodes.forEach(Node::close);
    }
  }

  private static DataSource database(String url) {
    PGSimpleDataSource database = new PGSimpleDataSource();
    database.setUrl(url);
    return database;
  }

  private static Map<String, String> freeAddresses() throws IOException {
    Map<String, String> addresses = new TreeMap<>();
    List<ServerSocket> sockets = new ArrayList<>();
    for (String name : NAMES) {
      sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      addresses.put(name, "localhost:" + sockets.getLast().getLocalPort());
    }
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return addresses;
  }

  @Override
  public int branchOf(String account) {
    return Integer.parseInt(account) % BRANCHES;
  }

  @Override
  public void send(int from, List<Deposit> deposits) {
    nodes
        .get(from)
        .run((branch, context) -> {
          for (Deposit deposit : deposits) {
            branch.dollarsSent += deposit.dollars();
            context.send(
                NAMES.get(branchOf(deposit.account())), encoding.deposit().to().apply(deposit));
          }
        })
        .join();
  }

  @Override
  public void saveSnapshot() throws IOException {
    nodes.getFirst().snapshot(TIMEOUT).join().save(file);
  }

  @Override
  public void checkpoint() {
    nodes.getFirst().checkpoint(TIMEOUT).join();
  }

  @Override
  public Totals readSnapshot() throws IOException {
    GlobalSnapshot<S, M> snapshot = GlobalSnapshot.load(file, encoding.codec());
    var balances =
        NAMES.stream()
            .flatMap(name ->
                snapshot.keyedState(name, "accounts", encoding.account().type()).values().stream())
            .map(encoding.account().from())
            .mapToLong(Account::balance)
            .summaryStatistics();
    long sent =
        snapshot.states().values().stream()
            .map(encoding.ledger().from())
            .mapToLong(Ledger::dollarsSent)
            .sum();
    long inFlight =
        snapshot.inFlight().stream()
            .mapToLong(each -> encoding.deposit().from().apply(each.message()).dollars())
            .sum();
    if (sent != balances.getSum() + inFlight) {
      throw new IllegalStateException(
          "$%d was sent, but the snapshot has $%d in accounts and $%d in flight"
              .formatted(sent, balances.getSum(), inFlight));
    }
    return new Totals(balances.getCount(), balances.getSum());
  }
}
