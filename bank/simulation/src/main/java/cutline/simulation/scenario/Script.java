package cutline.simulation.scenario;

import cutline.bank.config.ConfigurationException;
import cutline.bank.config.FilePosition;
import cutline.bank.config.TextFile;
import cutline.core.Channel;
import cutline.simulation.bug.Bug;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The steps in an {@code .events} file (docs/formats.md). Steps without a tick between them happen
 * at the same time.
 */
public record Script(List<Step> steps, @Nullable Bug bug) {

  public sealed interface Step {

    record Send(FilePosition place, String from, String to, long amount) implements Step {}

    record Initiate(String process) implements Step {}

    record Tick(long ticks) implements Step {}

    record ShowCaption(Caption caption) implements Step {}
  }

  private static final int MAX_SNAPSHOTS = 1_000;
  private static final long MAX_TICKS = 1_000_000;
  private static final List<String> EVENTS = List.of("send", "snapshot", "tick");

  /** The bugs that can have an effect without crashes. A script can plant only these bugs. */
  private static final Set<Bug> BUGS =
      EnumSet.range(Bug.MARKER_OVERTAKES_MONEY, Bug.FIRST_MARKER_COMPLETES);

  static {
    BUGS.add(Bug.NO_DEDUPLICATION);
  }

  public Script {
    steps = List.copyOf(steps);
  }

  public static Script read(Path file, ScenarioTopology topology) throws ConfigurationException {
    return parse(
        file.toString(),
        TextFile.read(file, "lines of the form send FROM TO AMOUNT, snapshot NAME or tick [N]"),
        topology);
  }

  public static Script parse(String file, String text, ScenarioTopology topology)
      throws ConfigurationException {
    List<Step> steps = new ArrayList<>();
    Bug bug = null;
    int number = 0;
    int snapshots = 0;
    long ticks = 0;
    for (String line : LineWords.split(text)) {
      number++;
      int start = LineWords.instructionStart(line);
      String rest = line.substring(start);
      if (start > 0 && rest.stripLeading().startsWith("{")) {
        Caption caption = WorldFile.json(file, number, rest, Caption.class);
        if (caption instanceof Caption.Read(String process)) {
          var _ = topology.process(new LineWords.Word(process, new FilePosition(file, number, 1)));
        }
        steps.add(new Step.ShowCaption(caption));
      } else if (start > 0) {
        LineWords words = LineWords.of(file, number, start + 1, rest);
        Bug next = bug(words);
        if (bug != null && bug != next) {
          throw words.error("a scenario can have only one bug, and already has " + bug);
        }
        bug = next;
      } else {
        LineWords words = LineWords.of(file, number, line);
        if (words.count() > 0) {
          Step step = step(words, topology);
          steps.add(step);
          snapshots += step instanceof Step.Initiate ? 1 : 0;
          ticks += step instanceof Step.Tick(long more) ? more : 0;
          if (snapshots > MAX_SNAPSHOTS || ticks > MAX_TICKS) {
            throw words.get(0).error("more than 1,000 snapshots or 1,000,000 ticks in total");
          }
        }
      }
    }
    return new Script(steps, bug);
  }

  private static Bug bug(LineWords line) throws ConfigurationException {
    line.requireCount(2, 2, "{\"say\": \"TEXT\"}, {\"ask\": …} or break BUG");
    if (!line.get(0).text().equals("break")) {
      throw line.get(0).error("expected {\"say\": \"TEXT\"}, {\"ask\": …} or break BUG");
    }
    List<String> known = BUGS.stream().map(Bug::toString).toList();
    if (!known.contains(line.get(1).text())) {
      throw line.get(1).unknown("bug", known, "break and one of " + String.join(", ", known));
    }
    return Bug.parse(line.get(1).text());
  }

  private static Step step(LineWords line, ScenarioTopology topology)
      throws ConfigurationException {
    return switch (line.get(0).text()) {
      case "send" -> {
        line.requireCount(4, 4, "send FROM TO AMOUNT");
        Channel channel = new Channel(topology.process(line.get(1)), topology.process(line.get(2)));
        if (!topology.topology().channels().containsKey(channel)) {
          throw line.get(1).error("the topology has no channel " + channel);
        }
        long amount = line.get(3).number("the amount", 1, Long.MAX_VALUE);
        yield new Step.Send(line.get(0).place(), channel.from(), channel.to(), amount);
      }
      case "snapshot" -> {
        line.requireCount(2, 2, "snapshot NAME");
        yield new Step.Initiate(topology.process(line.get(1)));
      }
      case "tick" -> {
        line.requireCount(1, 2, "tick [N]");
        yield new Step.Tick(
            line.count() == 1 ? 1 : line.get(1).number("the number of ticks", 1, MAX_TICKS));
      }
      default ->
          throw line.get(0)
              .unknown("event", EVENTS, "send FROM TO AMOUNT, snapshot NAME or tick [N]");
    };
  }
}
