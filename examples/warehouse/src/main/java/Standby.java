import cutline.api.Cutline;
import java.util.List;
import java.util.Map;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs a {@link Warehouse} with its state in PostgreSQL, as soon as no other process does. */
public final class Standby {

  /** In production, the two addresses of a warehouse are on different machines. */
  private static final Map<String, String> PEERS =
      Map.of("Basel", "localhost:7101,localhost:7201", "Genoa", "localhost:7102,localhost:7202");

  private Standby() {}

  /** Takes this warehouse's name, one of its two ports, and a JDBC URL. */
  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    var database = new PGSimpleDataSource();
    database.setUrl(arguments[2]);
    var builder =
        Cutline.node(name, new Warehouse())
            .system("warehouses")
            .peers(PEERS)
            .listen(Integer.parseInt(arguments[1]))
            .codec(Warehouse.CODEC)
            .store(database, "public")
            .standby();
    Warehouse.trade(builder, name, List.copyOf(PEERS.keySet()));
  }
}
