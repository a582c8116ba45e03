package cutline.bench;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.GlobalSnapshot;
import cutline.api.Node;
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

/** A bank that uses only the library's public API, with the JSON codec and the default settings. */
final class LibraryBank implements KeyedBank {

  private static final List<String> NAMES =
      IntStream.range(0, BRANCHES).mapToObj(i -> "branch" + i).toList();
  private static final Codec<Ledger, Deposit> CODEC = Codec.json(Ledger.class, Deposit.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<Node<Ledger, Deposit, Branch>> nodes = new ArrayList<>();
  private final Path file;

  record Ledger(long dollarsSent) {}

  private static final class Branch implements Application<Ledger, Deposit> {
    private long dollarsSent;

    @Override
    public void deliver(String from, Deposit deposit, Context<Deposit> context) {
      if (deposit.dollars() > 0) {
        Map<String, Account> accounts = context.keyedState("accounts", Account.class);
        accounts.put(deposit.account(), deposit.addTo(accounts.get(deposit.account())));
      }
      KeyedLoad.arrived(deposit);
      context.afterCommit(() -> KeyedLoad.committed(deposit));
    }

    @Override
    public Ledger capture() {
      return new Ledger(dollarsSent);
    }

    @Override
    public void restore(Ledger ledger) {
      dollarsSent = ledger.dollarsSent();
    }
  }

  private LibraryBank(Path directory, @Nullable DataSource database) throws IOException {
    file = directory.resolve("snapshot");
    Map<String, String> peers = freeAddresses();
    for (String name : NAMES) {
      var node = Cutline.node(name, new Branch()).peers(peers).codec(CODEC);
      nodes.add(
          (database == null ? node.store(directory.resolve(name)) : node.store(database)).start());
    }
    nodes.forEach(node -> node.awaitPeers(TIMEOUT).join());
  }

  /** The arguments are the number of accounts, a working directory and, optionally, a JDBC URL. */
  static void main(String[] arguments) throws Exception {
    Logger.getLogger("").setLevel(Level.SEVERE); // The first nodes would warn about the later ones.
    LibraryBank bank =
        new LibraryBank(
            Path.of(arguments[1]), arguments.length > 2 ? database(arguments[2]) : null);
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
            context.send(NAMES.get(branchOf(deposit.account())), deposit);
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
    GlobalSnapshot<Ledger, Deposit> snapshot = GlobalSnapshot.load(file, CODEC);
    var balances =
        NAMES.stream()
            .flatMap(name -> snapshot.keyedState(name, "accounts", Account.class).values().stream())
            .mapToLong(Account::balance)
            .summaryStatistics();
    long sent = snapshot.states().values().stream().mapToLong(Ledger::dollarsSent).sum();
    long inFlight = snapshot.inFlight().stream().mapToLong(each -> each.message().dollars()).sum();
    if (sent != balances.getSum() + inFlight) {
      throw new IllegalStateException(
          "$%d was sent, but the snapshot has $%d in accounts and $%d in flight"
              .formatted(sent, balances.getSum(), inFlight));
    }
    return new Totals(balances.getCount(), balances.getSum());
  }
}
