package cutline.console.lesson;

import cutline.bank.config.ConfigurationException;
import cutline.simulation.scenario.MessageChanges;
import cutline.simulation.scenario.ScenarioTopology;
import cutline.simulation.scenario.Script;
import cutline.simulation.scenario.WorldFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The lessons in {@code teaching/lessons}, which are read and run on first use. */
public final class Lessons {

  private static final String DIRECTORY = "/cutline/console/lessons/";

  private @Nullable Map<String, Lesson> all;

  public Lessons() {}

  public List<Lesson> all() {
    return List.copyOf(read().values());
  }

  public @Nullable Lesson get(String id) {
    return read().get(id);
  }

  private synchronized Map<String, Lesson> read() {
    Map<String, Lesson> known = all;
    if (known == null) {
      known = new LinkedHashMap<>();
      for (String line : text("lessons.txt").lines().toList()) {
        if (!line.isBlank() && !line.startsWith("#")) {
          String[] words = line.split(" ", 3);
          known.put(words[1], lesson(words[0], words[1], words[2]));
        }
      }
      all = known;
    }
    return known;
  }

  private static Lesson lesson(String part, String id, String title) {
    try {
      Scenario scenario = scenario(id);
      return new Lesson(id, part, title, scenario, scenario.run(null, MessageChanges.NONE));
    } catch (ConfigurationException e) {
      throw new IllegalStateException("lesson " + id, e);
    }
  }

  private static Scenario scenario(String id) throws ConfigurationException {
    if (has(id + ".json")) {
      return new Scenario.Processes(id, WorldFile.parse(id + ".json", text(id + ".json")));
    }
    ScenarioTopology topology = ScenarioTopology.parse(id + ".top", text(id + ".top"));
    Script script = Script.parse(id + ".events", text(id + ".events"), topology);
    String delays = has(id + ".delays") ? text(id + ".delays") : null;
    return new Scenario.Ticks(id, topology, script, delays);
  }

  private static boolean has(String file) {
    return Lessons.class.getResource(DIRECTORY + file) != null;
  }

  private static String text(String file) {
    try (InputStream in = Lessons.class.getResourceAsStream(DIRECTORY + file)) {
      if (in == null) {
        throw new IllegalStateException("missing file " + file);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
