import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.Node;
import cutline.api.NodeBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.postgresql.ds.PGSimpleDataSource;

/** Writes the stores of {@code FrozenStoresTest}, which says what each of them contains. */
final class Freeze implements Application<Long, Long> {

  private static final long FATAL = 13;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private long sum;

  @Override
  public void deliver(String from, Long number, Context<Long> context) {
    if (number < 0) {
      throw new IllegalArgumentException("this message stays in flight");
    } else if (number == FATAL) {
      throw new StackOverflowError("a fatal message");
    }
    sum += number;
    context.keyedState("last", Long.class).put(from, number);
  }

  @Override
  public void onTimer(String key, Context<Long> context) {
    if (key.equals("fatal")) {
      throw new StackOverflowError("a fatal timer");
    }
    throw new IllegalArgumentException("this timer stays overdue");
  }

  @Override
  public Long capture() {
    return sum;
  }

  @Override
  public void restore(Long state) {
    sum = state;
  }

  /** {@code names} has a letter for each node. */
  private static NodeBuilder<Long, Long, Freeze> node(String name, String names) {
    Map<String, String> peers = new TreeMap<>();
    names.chars().forEach(each -> peers.put("" + (char) each, "localhost:" + (22101 + each - 'A')));
    return Cutline.node(name, new Freeze()).peers(peers).codec(Codec.json(Long.class, Long.class));
  }

  private static Node<Long, Long, Freeze> start(String system, String name, String names)
      throws IOException {
    if (!system.startsWith("jdbc:")) {
      return node(name, names).store(Path.of(system, name)).start();
    }
    var database = new PGSimpleDataSource();
    database.setUrl(system);
    return node(name, names).store(database).start();
  }

  private static void send(Node<Long, Long, Freeze> from, String to, long number) {
    from.run((_, context) -> context.send(to, number)).join();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > deadline) {
        throw new TimeoutException();
      }
      Thread.sleep(10);
    }
  }

  private static void awaitSum(Node<Long, Long, Freeze> node, long sum) throws Exception {
    await(() -> node.call((freeze, _) -> freeze.sum).join() == sum);
  }

  /** Takes a JDBC URL, or an empty argument for directories. */
  public static void main(String[] arguments) throws Exception {
    ordinary(arguments[0]);
    if (arguments[0].isEmpty()) {
      grown();
      stopped();
      for (String lacks : List.of("start", "sent", "received", "restore", "original", "everything")) {
        stale(lacks);
      }
    }
  }

  private static void ordinary(String system) throws Exception {
    try (var a = start(system, "A", "AB")) {
      try (var b = start(system, "B", "AB")) {
        send(a, "B", 5);
        send(b, "A", -1);
        b.run((_, context) -> context.setTimer("overdue", Instant.EPOCH)).join();
        a.snapshot(TIMEOUT).join().save(Path.of("saved.snapshot"));
        send(a, "B", 7);
        awaitSum(b, 12);
        await(() -> !b.restorable().join().isEmpty());
      }
      send(a, "B", 30);
    }
  }

  private static void grown() throws Exception {
    try (var a = start("grown", "A", "AB");
        var b = start("grown", "B", "AB")) {
      send(a, "B", 5);
      awaitSum(b, 5);
    }
    try (var a = start("grown", "A", "ABC");
        var b = start("grown", "B", "ABC")) {
      try (var c = start("grown", "C", "ABC")) {
        send(a, "C", 7);
        send(c, "A", -1);
        a.awaitPeers(TIMEOUT).join();
        a.snapshot(TIMEOUT).join().save(Path.of("grown/saved.snapshot"));
        await(() -> !b.restorable().join().isEmpty() && !c.restorable().join().isEmpty());
      }
      send(a, "C", 30);
    }
  }

  /** Each node is stopped twice, and isn't started after the second time. */
  private static void stopped() throws Exception {
    for (boolean isTimer : List.of(true, false)) {
      try (var a = start("stopped", "A", "AB");
          var b = start("stopped", "B", "AB")) {
        a.awaitPeers(TIMEOUT).join();
        b.awaitPeers(TIMEOUT).join();
        var first = isTimer ? a : b;
        var second = isTimer ? b : a;
        send(first, isTimer ? "B" : "A", FATAL);
        await(second.ended()::isDone);
        var _ = first.run((_, context) -> context.setTimer("fatal", Instant.EPOCH));
        await(first.ended()::isDone);
      }
    }
  }

  /** Starts A from a copy of its store that lacks something, until B has objected. */
  private static void stale(String lacks) throws Exception {
    String system = "lacks-" + lacks;
    Path copy = Path.of(system, "A");
    try (var b = start(system, "B", "AB")) {
      try (var a = node("A", "AB").store(Path.of("newest", lacks)).start()) {
        send(b, "A", 5);
        awaitSum(a, 5);
        String checkpoint = a.checkpoint(TIMEOUT).join();
        await(() -> !b.restorable().join().isEmpty());
        Thread.sleep(1_000); // Until the last acknowledgements are stored.
        if (!lacks.equals("everything")) {
          new ProcessBuilder("cp", "-R", "newest/" + lacks, copy.toString()).start().waitFor();
        }
        switch (lacks) {
          case "sent", "original" -> {
            send(a, "B", 7);
            awaitSum(b, 7);
          }
          case "received" -> {
            send(b, "A", 7);
            await(() -> b.call((_, context) -> context.backlog("A")).join() == 0);
          }
          case "restore" -> a.restore(checkpoint).join();
          default -> {}
        }
      }
      if (lacks.equals("start")) {
        try (var a = node("A", "AB").store(Path.of("newest", lacks)).start()) {
          a.awaitPeers(TIMEOUT).join();
        }
      }
      if (lacks.equals("original")) {
        sendWithout(b, system);
      } else if (lacks.equals("restore")) {
        follow(refusal(system)); // At first, B only misses the start that followed the restore.
        refusal(system);
      } else {
        refusal(system);
      }
    }
  }

  /** Lets the copy give a new message the number of one that B already has. */
  private static void sendWithout(Node<Long, Long, Freeze> b, String system) throws IOException {
    b.close();
    follow(refusal(system));
    try (var a = start(system, "A", "AB")) {
      send(a, "B", 8);
    }
    try (var _ = start(system, "B", "AB")) {
      refusal(system);
    }
  }

  private static String refusal(String system) throws IOException {
    try (var a = start(system, "A", "AB")) {
      return a.run((_, _) -> {}).handle((_, refusal) -> refusal.getMessage()).join();
    }
  }

  /** Creates the file with which an operator overrules this refusal. */
  private static void follow(String refusal) throws IOException {
    Files.createFile(Path.of(refusal.replaceAll(".*create the file (.+), and restart.*", "$1")));
  }
}
