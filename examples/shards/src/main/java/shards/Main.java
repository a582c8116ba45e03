package shards;

import cutline.api.Cutline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;

/** Runs one node, which makes payments, and audits the whole service about once a second. */
public final class Main {

  private static final Map<String, Integer> PORTS =
      Map.of("A", 7201, "B", 7202, "C", 7203, "D", 7204);

  /** Takes this node's name and all names, as in {@code A A,B}. */
  public static void main(String[] arguments) throws Exception {
    if (arguments.length != 2 || !PORTS.keySet().containsAll(List.of(arguments[1].split(",")))) {
      throw new IllegalArgumentException("pass this node's name and all names (A to D): A A,B");
    }
    String name = arguments[0];
    List<String> members = List.of(arguments[1].split(","));
    Map<String, String> peers = new HashMap<>();
    members.forEach(member -> peers.put(member, "localhost:" + PORTS.get(member)));
    Random random = new Random();
    try (var node =
        Cutline.node(name, new Shard(name, members))
            .system("shards")
            .peers(peers)
            .store(Path.of("data", name))
            .codec(Message.CODEC)
            .start()) {
      while (!node.ended().isDone()) {
        try {
          for (int i = 0; i < 20; i++) {
            Thread.sleep(50);
            node.run((shard, context) -> shard.payAtRandom(random, context)).join();
          }
          // Payments continue while a snapshot waits for a node that is down.
          node.snapshot(Duration.ofSeconds(1))
              .thenApply(Audit::of)
              .thenApply(audit -> "$" + audit.dollars() + " in " + audit.accounts())
              .exceptionally(failure -> failure.getCause().getMessage())
              .thenAccept(System.out::println);
        } catch (CompletionException e) {
          System.out.println(e.getCause().getMessage());
        }
      }
      node.ended().join(); // Throws the reason why the node has stopped.
    }
  }
}
