package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs examples/paths as real processes, without the optional dependencies and with a relative
 * temporary directory.
 */
@Tag("long")
class ShortestPathsIT {

  private static final List<String> NAMES = List.of("A", "B", "C");
  private static final int TOWNS = 20_000;
  private static final String LIBRARY =
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .filter(entry -> !entry.matches(".*(bouncycastle|micrometer).*"))
          .collect(Collectors.joining(File.pathSeparator));

  @TempDir private Path classes;
  @TempDir private Path runs;
  private final List<String> ports = Nodes.freePorts(3);
  private final Map<String, Process> processes = new HashMap<>();

  @BeforeEach
  void compile() {
    String source = "../../examples/paths/src/main/java/ShortestPaths.java";
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-cp", LIBRARY, "-d", "" + classes, source))
        .isZero();
  }

  @AfterEach
  void stop() {
    NAMES.forEach(this::kill);
  }

  @Test
  void theProcessesConnect() throws IOException {
    start(runs, "A");
    start(runs, "B");
    start(runs, "C");
    awaitOutput(runs, "B", "is connected to");
  }

  @Test
  void theAnswerIsRightAfterAKillOfEachProcess() throws Exception {
    assertRightAnswerAfterKilling(NAMES);
  }

  @Test
  @Tag("endurance")
  void theAnswerIsRightAfterTwentyKills() throws Exception {
    assertRightAnswerAfterKilling(
        new Random(1).ints(20, 0, NAMES.size()).mapToObj(NAMES::get).toList());
  }

  private void assertRightAnswerAfterKilling(List<String> victims) throws Exception {
    Random random = new Random(1);
    for (int kills = 0; kills < victims.size(); stop()) {
      Path run = Files.createTempDirectory(runs, "run");
      for (String name : NAMES) {
        start(run, name);
      }
      awaitOutput(run, "A", "is connected to");
      while (kills < victims.size()
          && !requireNonNull(processes.get("A"))
              .waitFor(random.nextInt(500), TimeUnit.MILLISECONDS)) {
        String victim = victims.get(kills);
        kill(victim);
        kills++;
        start(run, victim);
        awaitOutput(run, victim, "is connected to");
      }
      assertThat(requireNonNull(processes.get("A")).waitFor()).isZero();
      awaitOutput(run, "A", dijkstra());
    }
  }

  private void start(Path run, String name) throws IOException {
    Files.createDirectories(run.resolve("tmp"));
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=tmp",
                "-cp",
                classes + File.pathSeparator + LIBRARY,
                "ShortestPaths",
                name));
    command.addAll(ports);
    processes.put(
        name,
        new ProcessBuilder(command)
            .directory(run.toFile())
            .redirectErrorStream(true)
            .redirectOutput(run.resolve(name).toFile())
            .start());
  }

  private void kill(String name) {
    Process process = processes.remove(name);
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  private static void awaitOutput(Path run, String name, String text) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(run.resolve(name)).content().contains(text));
  }

  private static String dijkstra() {
    record Route(int town, long length) {}
    Map<Integer, Long> distances = new HashMap<>();
    Queue<Route> routes = new PriorityQueue<>(Comparator.comparingLong(Route::length));
    for (Route route = new Route(0, 0); route != null; route = routes.poll()) {
      if (distances.putIfAbsent(route.town(), route.length()) == null) {
        Random roads = new Random(route.town());
        for (int road = 0; road < 4; road++) {
          routes.add(new Route(roads.nextInt(TOWNS), route.length() + 1 + roads.nextInt(100)));
        }
      }
    }
    long sum = distances.values().stream().mapToLong(Long::longValue).sum();
    return "Done: %d towns, total distance %d%n".formatted(distances.size(), sum);
  }
}
