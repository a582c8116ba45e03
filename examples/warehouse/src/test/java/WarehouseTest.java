import static org.assertj.core.api.Assertions.assertThat;

import cutline.api.GlobalSnapshot;
import cutline.api.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class WarehouseTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path data;

  private final Map<String, Node<Warehouse.Status, Warehouse.Parcel, Warehouse>> nodes =
      new HashMap<>();

  private void start(String name) throws Exception {
    List<String> members = List.of("Basel", "Genoa", "Lyon");
    nodes.put(name, Warehouse.node(name, members).store(data.resolve(name)).start());
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(Node::close);
    nodes.clear();
  }

  private GlobalSnapshot<Warehouse.Status, Warehouse.Parcel> snapshot(String by) throws Exception {
    var snapshot = nodes.get(by).snapshot(TIMEOUT).get();
    assertThat(Warehouse.count(snapshot)).isEqualTo(300);
    return snapshot;
  }

  private void ship(String from, String to) {
    nodes
        .get(from)
        .run((warehouse, context) -> warehouse.ship(to, new Warehouse.Parcel("tea", 1), context));
  }

  @Test
  void noCrateIsLost() throws Exception {
    for (String name : List.of("Basel", "Genoa", "Lyon")) {
      start(name);
    }
    nodes.get("Basel").run(Warehouse::stockOnce).get();
    GlobalSnapshot<Warehouse.Status, Warehouse.Parcel> first;
    do {
      for (int i = 0; i < 50; i++) {
        ship("Basel", "Genoa");
        ship("Genoa", "Lyon");
        ship("Lyon", "Basel");
      }
      first = snapshot("Lyon");
    } while (first.inFlight().isEmpty());
    nodes.get("Genoa").close();
    ship("Basel", "Genoa");
    start("Genoa");
    snapshot("Genoa");
    nodes.get("Basel").awaitPeers(TIMEOUT).get();
    nodes.get("Basel").restore(first.id()).get();
    snapshot("Basel");

    Path saved = data.resolve("saved");
    first.save(saved);
    stop();
    List<String> four = List.of("Basel", "Genoa", "Lyon", "Porto");
    for (String name : four) {
      nodes.put(name, Warehouse.node(name, four).inMemory().startFrom(saved).start());
    }
    assertThat(snapshot("Porto").states()).containsOnlyKeys(four);
  }
}
