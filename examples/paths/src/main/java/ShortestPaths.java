import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.GlobalSnapshot;
import cutline.api.Node;
import cutline.api.RefusedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletionException;

/**
 * Finds the distance from town 0 to every other town. Each of three processes owns a third of the
 * towns. When a town learns of a shorter route, it tells its neighbors (Bellman and Ford).
 *
 * <p>An idle process can't know that the work is over, because a shorter route may be in flight. A
 * snapshot can: if it has no message in flight, no process will ever get another one.
 */
public final class ShortestPaths implements Application<Boolean, ShortestPaths.Route> {

  /** Says that there is a route of this length from town 0 to {@code town}. */
  public record Route(int town, long length) {}

  private static final List<String> PROCESSES = List.of("A", "B", "C");
  private static final int TOWNS = 20_000;
  private static final int ROADS_PER_TOWN = 4;

  private final String name;
  private boolean hasStarted;

  ShortestPaths(String name) {
    this.name = name;
  }

  void start(Context<Route> context) {
    hasStarted = true;
    deliver(name, new Route(0, 0), context); // After a restart, this changes nothing.
  }

  @Override
  public void deliver(String from, Route first, Context<Route> context) {
    Map<String, Long> distances = context.keyedState("distances", Long.class);
    Queue<Route> routes = new ArrayDeque<>(List.of(first));
    while (!routes.isEmpty()) {
      Route route = routes.remove();
      String owner = PROCESSES.get(route.town() % PROCESSES.size());
      if (!owner.equals(name)) {
        context.send(owner, route);
      } else if (route.length() < distances.getOrDefault("" + route.town(), Long.MAX_VALUE)) {
        distances.put("" + route.town(), route.length());
        Random roads = new Random(route.town()); // The map is made up, but always the same.
        for (int road = 0; road < ROADS_PER_TOWN; road++) {
          routes.add(new Route(roads.nextInt(TOWNS), route.length() + 1 + roads.nextInt(100)));
        }
      }
    }
  }

  @Override
  public Boolean capture() {
    return hasStarted;
  }

  @Override
  public void restore(Boolean state) {
    hasStarted = state;
  }

  /** Takes snapshots until one shows that the computation has terminated. */
  static GlobalSnapshot<Boolean, Route> awaitTermination(Node<Boolean, Route, ?> node)
      throws InterruptedException {
    while (true) {
      try {
        var snapshot = node.snapshot(Duration.ofSeconds(30)).join();
        if (snapshot.states().get("A") && snapshot.inFlight().isEmpty()) {
          return snapshot;
        }
        System.out.printf("%,d routes are in flight%n", snapshot.inFlight().size());
      } catch (CompletionException e) {
        if (node.ended().isDone() || !(e.getCause() instanceof RefusedException)) {
          throw e;
        }
        System.out.println(e.getCause().getMessage());
      }
      Thread.sleep(500);
    }
  }

  /** Takes this process's name and, optionally, the ports of all three. */
  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    Map<String, String> peers = new HashMap<>();
    for (int i = 0; i < PROCESSES.size(); i++) {
      String port = arguments.length > 1 ? arguments[1 + i] : "" + (7201 + i);
      peers.put(PROCESSES.get(i), "localhost:" + port);
    }
    try (var node =
        Cutline.node(name, new ShortestPaths(name))
            .system("paths")
            .peers(peers)
            .codec(Codec.json(Boolean.class, Route.class))
            .store(Path.of("data", name))
            .start()) {
      if (!name.equals("A")) {
        node.ended().join();
        return;
      }
      node.awaitPeers(Duration.ofHours(1)).join();
      node.run(ShortestPaths::start).join();
      var last = awaitTermination(node);
      var all = new LongSummaryStatistics();
      for (String process : PROCESSES) {
        last.keyedState(process, "distances", Long.class).values().forEach(all::accept);
      }
      System.out.printf("Done: %d towns, total distance %d%n", all.getCount(), all.getSum());
    }
  }
}
