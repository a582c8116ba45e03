package cutline.chaos.standby;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures takeovers for {@code verification/bench-src/report}, and appends the figures to the file
 * that the property {@code cutline.figures} names.
 */
class TakeoverBenchmark {

  @Test
  void measure(@TempDir Path directory) throws Exception {
    try (Drill drill = new Drill(directory, "-Xmx1g")) {
      measure(drill, "close", Fault.CLOSE, "ABCABCABC");
      measure(drill, "kill", Fault.KILL, "ABCABCABC");
      measure(drill, "vanish", Fault.VANISHED_MACHINE, "ABC");
      measure(drill, "freeze", Fault.FREEZE, "ABC");
      measure(drill, "hang", Fault.HUNG_CALL, "ABC");
      drill.owner("B").ask("fill 1000000");
      measure(drill, "million", Fault.KILL, "BBB");
    }
  }

  /** Strikes each of the nodes, and prints the median and the range. */
  private static void measure(Drill drill, String name, Fault fault, String nodes)
      throws Exception {
    List<Long> times = new ArrayList<>();
    for (String node : nodes.split("", nodes.length())) {
      drill.standby(node);
      Thread.sleep(3_000); // Lets the new JVMs come to rest.
      times.add(fault.strike(drill, node).toMillis());
    }
    times.sort(null);
    Files.writeString(
        Path.of(System.getProperty("cutline.figures", "target/figures.ndjson")),
        "{\"name\":\"takeover.%s\",\"unit\":\"s\",\"value\":%s,\"low\":%s,\"high\":%s}%n"
            .formatted(
                name,
                times.get(times.size() / 2) / 1e3,
                times.getFirst() / 1e3,
                times.getLast() / 1e3),
        CREATE,
        APPEND);
  }
}
