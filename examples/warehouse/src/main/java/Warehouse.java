import cutline.core.SnapshotResult;
import cutline.node.Codecs;
import cutline.node.Cutline;
import cutline.runtime.Application;
import cutline.runtime.Sender;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A warehouse that ships parcels to other warehouses. */
public final class Warehouse implements Application<Warehouse.Stock, Warehouse.Parcel> {

  /** The state of a warehouse, which snapshots record. */
  public record Stock(int crates) {}

  /** The message that one warehouse sends to another. */
  public record Parcel(int crates) {}

  static final Map<String, String> ALL =
      Map.of("Basel", "localhost:7101", "Genoa", "localhost:7102", "Lyon", "localhost:7103");

  private int crates = 100;

  String ship(String to, Parcel parcel, Sender<Parcel> sender) {
    crates -= parcel.crates();
    if (crates < 0) {
      throw new IllegalStateException("not enough crates"); // Rolls back the whole call.
    }
    sender.send(to, parcel);
    return crates + " crates are left";
  }

  @Override
  public void deliver(String from, Parcel parcel, Sender<Parcel> sender) {
    crates += parcel.crates();
  }

  @Override
  public Stock capture() {
    return new Stock(crates);
  }

  @Override
  public void restore(Stock stock) {
    crates = stock.crates();
  }

  static Cutline<Stock, Parcel, Warehouse> start(String name, Path data) throws Exception {
    return Cutline.node(name, new Warehouse())
        .system("warehouses")
        .peers(ALL)
        .store(data)
        .codec(Codecs.json(Stock.class, Parcel.class))
        .start();
  }

  static int count(SnapshotResult<Stock, Parcel> snapshot) {
    int stored = snapshot.states().values().stream().mapToInt(Stock::crates).sum();
    int shipped =
        snapshot.channels().values().stream().flatMap(List::stream).mapToInt(Parcel::crates).sum();
    return stored + shipped;
  }

  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    try (var node = start(name, Path.of("data", name))) {
      while (true) {
        for (String to : ALL.keySet()) {
          if (!to.equals(name)) {
            node.call((warehouse, sender) -> warehouse.ship(to, new Parcel(1), sender));
          }
        }
        node.snapshot(Duration.ofSeconds(1))
            .thenAccept(all -> System.out.println(all.states() + ", crates: " + count(all)))
            .exceptionally(error -> {
              System.out.println(error.getMessage());
              return null;
            });
        Thread.sleep(1_000);
      }
    }
  }
}
