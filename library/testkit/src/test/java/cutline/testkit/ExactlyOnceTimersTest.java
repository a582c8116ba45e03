package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.Application;
import cutline.api.Context;
import cutline.api.GlobalSnapshot;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses the kit to test the runtime: each timer takes effect exactly once. */
public class ExactlyOnceTimersTest {

  private static final List<String> NODES = List.of("A", "B", "C");
  private static final int HOPS = 3;

  /**
   * A token rests at a node in a timer, and then travels on as a message, until it has made all its
   * hops. So a timer that is lost or repeated loses or doubles a token.
   */
  private record Relay(String next, Random random) implements Application<String, String> {

    void create(String token, Context<String> context) {
      context.keyedState("created", Integer.class).put(token, 1);
      deliver("", token, context);
    }

    @Override
    public void deliver(String from, String token, Context<String> context) {
      if (token.length() > HOPS) {
        context.keyedState("arrived", Integer.class).merge(token.substring(0, 1), 1, Integer::sum);
      } else {
        context.setTimer(token, context.now().plusSeconds(3_600));
        context.setTimer(token, context.now().plusMillis(random.nextInt(3) * random.nextLong(900)));
      }
    }

    @Override
    public void onTimer(String token, Context<String> context) {
      context.send(next, token + "+");
      if (random.nextInt(10) == 0) {
        throw new IllegalStateException("planned");
      }
    }

    @Override
    public String capture() {
      return "";
    }

    @Override
    public void restore(String state) {}
  }

  /** Public, because {@link #aPlantedBugIsFound} calls it in another class loader. */
  public static Summary explore(int seeds) {
    return TestSystem.explore(
        Actor.CODEC,
        1,
        seeds,
        scenario -> {
          TestSystem<String, String> system = scenario.system();
          system.tolerateExceptions();
          var first = system.add("A", () -> new Relay("B", system.random()));
          system.add("B", () -> new Relay("C", system.random()));
          system.add("C", () -> new Relay("A", system.random()));
          scenario.includeRestores();
          scenario.workload(
              10, token -> first.run((relay, context) -> relay.create("" + token, context)));
          scenario.always(
              "each token exists once",
              snapshot -> tokens(snapshot).equals(map(snapshot, "created")));
          scenario.atEnd(
              "each token has arrived",
              snapshot -> map(snapshot, "arrived").equals(map(snapshot, "created")));
        });
  }

  private static Map<String, Integer> map(GlobalSnapshot<String, String> snapshot, String name) {
    return snapshot.keyedState("A", name, Integer.class);
  }

  private static Map<String, Integer> tokens(GlobalSnapshot<String, String> snapshot) {
    List<String> traveling = new ArrayList<>();
    snapshot.inFlight().forEach(each -> traveling.add(each.message()));
    NODES.forEach(node -> traveling.addAll(snapshot.timers(node).keySet()));
    Map<String, Integer> all = new TreeMap<>(map(snapshot, "arrived"));
    traveling.forEach(token -> all.merge(token.substring(0, 1), 1, Integer::sum));
    return all;
  }

  @Test
  @Tag("repeated")
  void timersTakeEffectExactlyOnceDespiteCrashesAndRestores() {
    Summary summary = explore(50 * Integer.getInteger("cutline.repeat", 1));
    assertThat(
            List.of(
                summary.timers(),
                summary.crashes(),
                summary.restores(),
                summary.snapshotsWithMessages()))
        .allMatch(count -> count > 20);
  }

  /** The bugs: a restart forgets timers; a fired timer stays on disk; a restore skips timers. */
  @ParameterizedTest
  @Tag("long")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KeyedState | timers.changed(cell.key(), null, cell.value()); | ;
          ChangeLog  | if (!cell.isUnsaved()) {                        | if (!cell.isUnsaved() && value != null) {
          KeyedState | change(entry.getKey(),                          | if (!entry.getKey().contains("timers")) change(entry.getKey(),
          """)
  void aPlantedBugIsFound(String type, String code, String bug, @TempDir Path directory)
      throws Exception {
    Path source = Path.of("../runtime/src/main/java/cutline/runtime/keyed", type + ".java");
    Sources.compile(List.of(source), directory, code, bug);
    List<URL> path = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : Sources.CLASS_PATH.split(File.pathSeparator, -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      var explore =
          loader.loadClass(ExactlyOnceTimersTest.class.getName()).getMethod("explore", int.class);
      assertThatThrownBy(() -> explore.invoke(null, 50))
          .cause()
          .hasMessageContaining("the rule \"each token");
    }
  }
}
