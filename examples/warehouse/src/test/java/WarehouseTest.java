import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotResult;
import cutline.node.Cutline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class WarehouseTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path data;

  private final Map<String, Cutline<Warehouse.Stock, Warehouse.Parcel, Warehouse>> nodes =
      new HashMap<>();

  private void start(String name) throws Exception {
    nodes.put(name, Warehouse.start(name, data.resolve(name)));
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(Cutline::close);
  }

  private SnapshotResult<Warehouse.Stock, Warehouse.Parcel> snapshot(String by) {
    SnapshotResult<Warehouse.Stock, Warehouse.Parcel> snapshot =
        nodes.get(by).snapshot(TIMEOUT).join();
    assertThat(Warehouse.count(snapshot)).isEqualTo(300);
    return snapshot;
  }

  private void ship(String from, String to) {
    nodes
        .get(from)
        .call((warehouse, sender) -> warehouse.ship(to, new Warehouse.Parcel(1), sender))
        .exceptionally(Throwable::getMessage);
  }

  @Test
  void noCrateIsLost() throws Exception {
    for (String name : Warehouse.ALL.keySet()) {
      start(name);
    }
    SnapshotResult<Warehouse.Stock, Warehouse.Parcel> first;
    do {
      for (int i = 0; i < 50; i++) {
        ship("Basel", "Genoa");
        ship("Genoa", "Lyon");
        ship("Lyon", "Basel");
      }
      first = snapshot("Lyon");
    } while (first.channels().isEmpty());

    nodes.get("Genoa").close();
    ship("Basel", "Genoa");
    start("Genoa");
    snapshot("Genoa");

    nodes.get("Basel").restore(Objects.requireNonNull(first.id())).join();
    assertThat(snapshot("Basel").states().keySet()).isEqualTo(Warehouse.ALL.keySet());
  }

  @Test
  void theLibraryGuideShowsThisCode() throws Exception {
    String document = Files.readString(Path.of("../../docs/library.md"));
    String code = Files.readString(Path.of("src/main/java/Warehouse.java"));
    Matcher block = Pattern.compile("(?s)```java\n(.*?)```").matcher(document);
    assertThat(block.find()).isTrue();
    assertThat(block.group(1)).isEqualTo(code);
  }
}
