package cutline.bench;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
@Timeout(300)
class BenchIT {

  private static final Pattern FIGURE =
      Pattern.compile(
          "\\{\"schema\":\"cutline.bench/1\",\"name\":\"([^\"]+)\",\"value\":([^,]+),\"unit\":\"[^\"]+\""
              + ",\"samples\":\\d+(,\"transport\":\"udp\")?(,\"low\":[^,]+,\"high\":[^,]+)?}");

  @TempDir private Path directory;
  @TempDir private Path output;

  private Map<String, Double> figures(String name, String... options) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                name,
                "--seconds",
                "1",
                "--warm-up",
                "10",
                "--json",
                "--data",
                directory.toString()));
    arguments.addAll(List.of(options));
    List<String> lines;
    try (Program bench =
        Program.start(
            output,
            Map.of(),
            Program.script("verification/bench", arguments.toArray(String[]::new)))) {
      assertThat(bench.process().waitFor()).as("%s", bench.err()).isZero();
      lines = bench.out();
    }
    assertThat(directory).isEmptyDirectory();
    Map<String, Double> figures = new TreeMap<>();
    for (String line : lines) {
      Matcher figure = FIGURE.matcher(line);
      assertThat(figure.matches()).as(line).isTrue();
      figures.put(figure.group(1), Double.valueOf(figure.group(2)));
    }
    return figures;
  }

  @Test
  void measuresASnapshotAndItsFloor() throws Exception {
    assertThat(figures("snapshot.idle.2"))
        .containsOnlyKeys(
            "snapshot.idle.2.ratio",
            "snapshot.idle.2.p50",
            "snapshot.idle.2.p99",
            "snapshot.idle.2.max",
            "floor.2.p50",
            "floor.2.p99",
            "floor.2.max")
        .allSatisfy((_, value) -> assertThat(value).isPositive());
  }

  @Test
  @Tag("endurance")
  void measuresTransfersAtASteadyRate() throws Exception {
    assertThat(figures("transfer.steady", "--transport", "udp"))
        .containsOnlyKeys(
            "transfer.steady.p50",
            "transfer.steady.p99",
            "transfer.steady.max",
            "transfer.steady.cpu");
  }

  @ParameterizedTest
  @CsvSource({
    "transfers.durable.2, transfers.durable.2",
    "transfers.snapshot-ratio, transfers.snapshot-ratio transfers.snapshot-ratio.total"
        + " transfers.snapshot-ratio.baseline transfers.snapshot-ratio.cold"
        + " transfers.snapshot-ratio.cold.total transfers.snapshot-ratio.cold.baseline",
    "transfers.udp-ratio, transfers.udp-ratio transfers.udp-ratio.total transfers.udp-ratio.baseline",
    "snapshot.loaded, snapshot.loaded.4.p50 snapshot.loaded.4.p99 snapshot.loaded.4.max",
    "snapshot.durable.4.p50, snapshot.durable.4.p50 snapshot.durable.4.p99 snapshot.durable.4.max",
    "cold, cold.start cold.memory cold.first cold.median cold.floor.start cold.floor.memory"
        + " cold.floor.first cold.floor.median"
  })
  @Tag("endurance")
  void measuresOnlyWhatIsWanted(String name, String wanted) throws Exception {
    assertThat(figures(name))
        .containsOnlyKeys(wanted.split(" "))
        .allSatisfy((_, value) -> assertThat(value).isPositive());
  }

  /** A branch sends each other branch a marker, and one also collects reports and decides. */
  @Test
  void countsAllMessagesOfASnapshot() throws Exception {
    double entries = 4 * 3 + 3 + 3;
    assertThat(figures("growth.4").get("growth.4.messages"))
        .isBetween(entries + 4 * 3, 2 * entries);
  }

  @Test
  @Tag("endurance")
  void auditsWithSnapshotsAndByHalting() throws Exception {
    assertThat(figures("audit.25")).containsKeys("audit.25.snapshot.lost", "audit.25.halt.lost");
  }
}
