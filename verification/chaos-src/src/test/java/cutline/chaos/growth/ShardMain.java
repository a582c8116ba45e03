package cutline.chaos.growth;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import cutline.api.Cutline;
import cutline.api.Node;
import cutline.api.RefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Runs a {@link Shard} that pays, moves accounts and saves snapshots all the time. It reads
 * commands until its input ends, and prints events for its {@link ShardProcess}.
 */
public final class ShardMain {

  private static final String ID = System.getProperty("id");
  private static final String NAME = ID.substring(0, 1);

  private final Node<Long, Shard.Message, Shard> node;
  private final List<String> others;
  private final Random random = new Random(Long.getLong("seed"));
  private final AtomicLong numbers = new AtomicLong();

  /** Each argument is a peer, such as {@code B=127.0.0.1:7101}. */
  public static void main(String[] arguments) throws IOException {
    Map<String, String> peers = new TreeMap<>();
    for (String peer : arguments) {
      peers.put(peer.substring(0, 1), peer.substring(2));
    }
    new ShardMain(peers).run();
  }

  private ShardMain(Map<String, String> peers) throws IOException {
    others = peers.keySet().stream().filter(peer -> !peer.equals(NAME)).toList();
    var builder =
        Cutline.node(NAME, new Shard())
            .peers(peers)
            .listen("127.0.0.1", Integer.getInteger("port"))
            .codec(Shard.CODEC);
    String store = System.getProperty("store");
    if (store.startsWith("jdbc:")) {
      var database = new PGSimpleDataSource();
      database.setUrl(store);
      builder.store(database, "public");
    } else {
      builder.store(Path.of(store, NAME));
    }
    if (Boolean.getBoolean("standby")) {
      builder.standby();
    }
    if (Boolean.getBoolean("tls")) {
      builder.tls(Path.of("certificates", NAME));
    }
    if (Boolean.getBoolean("startFrom")) {
      builder.startFrom(Path.of("origin"));
    }
    say("starting");
    node = builder.start();
    say("started");
  }

  private static void say(String event) {
    System.out.print("event " + event + "\n");
  }

  private void run() {
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      if (line.equals("load")) {
        startLoad();
      } else {
        var _ = outcome(obey(line.split(" ", -1))).thenAccept(answer -> say("answer " + answer));
      }
    }
    node.close();
  }

  private void startLoad() {
    var load = Executors.newScheduledThreadPool(1, Thread.ofPlatform().daemon().factory());
    var _ = load.scheduleWithFixedDelay(this::pay, 0, 125, MILLISECONDS);
    var _ = load.scheduleWithFixedDelay(this::move, 0, 500, MILLISECONDS);
    var _ =
        load.scheduleWithFixedDelay(
            () -> {
              var _ = snapshot();
            },
            random.nextInt(3_000),
            3_000,
            MILLISECONDS);
  }

  private CompletableFuture<?> obey(String[] command) {
    return switch (command[0]) {
      case "open" -> node.run(Shard::openAccounts);
      case "read" -> node.call((shard, _) -> shard.capture());
      case "snapshot" -> snapshot();
      case "restore" -> node.restore(command[1]);
      default -> throw new IllegalArgumentException(command[0]);
    };
  }

  private static CompletableFuture<String> outcome(CompletableFuture<?> request) {
    return request.handle((result, failure) ->
        switch (failure instanceof CompletionException ? failure.getCause() : failure) {
          case null -> "DONE " + result;
          case RefusedException e -> "REFUSED " + e.reason() + ": " + e.getMessage();
          case Throwable e -> "UNKNOWN " + e;
        });
  }

  private void pay() {
    String id = ID + "-" + numbers.incrementAndGet();
    String account = "" + random.nextInt(Shard.ACCOUNTS);
    long start = System.nanoTime();
    var _ =
        outcome(node.run((shard, context) -> shard.pay(id, account, context)))
            .thenAccept(
                how -> say("call %s %d %d %s".formatted(id, start, System.nanoTime(), how)));
  }

  /** The receiver may be a joining node that isn't running yet. */
  private void move() {
    int choice = random.nextInt(Shard.ACCOUNTS);
    String to = others.get(random.nextInt(others.size()));
    var _ = node.run((shard, context) -> shard.move(choice, to, context));
  }

  private CompletableFuture<Path> snapshot() {
    Path file = Path.of(ID + "-" + numbers.incrementAndGet() + ".snapshot");
    long start = System.nanoTime();
    pay(); // Makes money in flight more likely.
    return node.snapshot(Duration.ofMinutes(1))
        .thenApplyAsync(snapshot -> {
          try {
            snapshot.save(file);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          say("saved " + file + " " + start);
          return file;
        });
  }
}
