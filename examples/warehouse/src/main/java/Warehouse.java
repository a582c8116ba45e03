import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.GlobalSnapshot;
import cutline.api.NodeBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** A warehouse that ships parcels to other warehouses. */
public final class Warehouse implements Application<Warehouse.Status, Warehouse.Parcel> {

  /** The small part of a warehouse's state. The stock is in keyed state. */
  public record Status(boolean isStocked) {}

  /** The message that one warehouse sends to another. */
  public record Parcel(String article, int crates) {}

  static final Codec<Status, Parcel> CODEC = Codec.json(Status.class, Parcel.class);
  static final Map<String, Integer> PORTS =
      Map.of("Basel", 7101, "Genoa", 7102, "Lyon", 7103, "Porto", 7104);

  private boolean isStocked;

  private static Map<String, Integer> stock(Context<Parcel> context) {
    return context.keyedState("stock", Integer.class);
  }

  void stockOnce(Context<Parcel> context) {
    if (!isStocked) {
      isStocked = true;
      stock(context).merge("tea", 300, Integer::sum);
    }
  }

  void ship(String to, Parcel parcel, Context<Parcel> context) {
    if (stock(context).getOrDefault(parcel.article(), 0) >= parcel.crates()) {
      stock(context).merge(parcel.article(), -parcel.crates(), Integer::sum);
      context.send(to, parcel);
    }
  }

  @Override
  public void deliver(String from, Parcel parcel, Context<Parcel> context) {
    stock(context).merge(parcel.article(), parcel.crates(), Integer::sum);
  }

  @Override
  public Status capture() {
    return new Status(isStocked);
  }

  @Override
  public void restore(Status status) {
    isStocked = status.isStocked();
  }

  static NodeBuilder<Status, Parcel, Warehouse> node(String name, List<String> members) {
    Map<String, String> peers = new HashMap<>();
    members.forEach(member -> peers.put(member, "localhost:" + PORTS.get(member)));
    return Cutline.node(name, new Warehouse()).system("warehouses").peers(peers).codec(CODEC);
  }

  static int count(GlobalSnapshot<Status, Parcel> snapshot) {
    int crates = snapshot.inFlight().stream().mapToInt(parcel -> parcel.message().crates()).sum();
    for (String name : snapshot.states().keySet()) {
      for (int stored : snapshot.keyedState(name, "stock", Integer.class).values()) {
        crates += stored;
      }
    }
    return crates;
  }

  /** Takes this warehouse's name, all names, and optionally a saved snapshot to start from. */
  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    List<String> members = List.of(arguments[1].split(","));
    var builder = node(name, members).store(Path.of("data", name));
    if (arguments.length > 2) {
      builder.startFrom(Path.of(arguments[2]));
    }
    trade(builder, name, members);
  }

  /** Starts a warehouse, and ships parcels and takes snapshots until its node stops. */
  static void trade(
      NodeBuilder<Status, Parcel, Warehouse> builder, String name, List<String> members)
      throws Exception {
    try (var node = builder.start()) {
      while (!node.ended().isDone()) {
        try {
          node.awaitPeers(Duration.ofSeconds(10)).join();
          if (name.equals("Basel")) {
            node.run(Warehouse::stockOnce).join();
          }
          for (String to : members) {
            if (!to.equals(name)) {
              node.run((warehouse, context) -> warehouse.ship(to, new Parcel("tea", 1), context));
            }
          }
          var snapshot = node.snapshot(Duration.ofSeconds(5)).join();
          snapshot.save(Path.of("backups", name + ".snapshot"));
          System.out.println(snapshot.states().keySet() + " have " + count(snapshot) + " crates");
        } catch (CompletionException e) {
          System.out.println(e.getCause().getMessage());
        }
        Thread.sleep(1_000);
      }
      node.ended().join(); // Throws the reason why the node has stopped.
    }
  }
}
