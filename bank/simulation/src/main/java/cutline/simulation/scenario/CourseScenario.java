package cutline.simulation.scenario;

import cutline.bank.config.ConfigurationException;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.Channel;
import cutline.core.SnapshotResult;
import cutline.simulation.bug.Bug;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A random scenario for the snapshot assignment of Princeton's COS418 course, with the snapshots
 * that the course's test program expects.
 *
 * @param topology the text of the {@code .top} file
 * @param events the text of the {@code .events} file
 * @param snapshots the texts of the {@code .snap} files
 */
public record CourseScenario(String topology, String events, List<String> snapshots) {

  /** The mistakes that students make. */
  private static final Set<Bug> MISTAKES =
      EnumSet.range(Bug.RECORDING_STARTS_LATE, Bug.FIRST_MARKER_COMPLETES);

  private static final int TOKENS = 100;
  private static final int MAX_SENDS = 20;
  private static final int MAX_AMOUNT = TOKENS / MAX_SENDS;

  /**
   * The test program compares the total with the tokens that the processes have at the end, so all
   * messages must have arrived by then. In each tick, a process delivers one message.
   */
  private static final int LAST_TICKS = 100;

  public CourseScenario {
    snapshots = List.copyOf(snapshots);
  }

  /** Draws a scenario in which each of the common mistakes leads to a wrong snapshot. */
  public static CourseScenario draw(Random random) throws ConfigurationException {
    while (true) {
      List<String> names =
          IntStream.rangeClosed(1, random.nextInt(3, 7)).mapToObj(number -> "N" + number).toList();
      List<String> channels = channels(names, random);
      StringBuilder text = new StringBuilder().append(names.size()).append('\n');
      names.forEach(name -> text.append("%s %d\n".formatted(name, TOKENS)));
      channels.forEach(channel -> text.append(channel).append('\n'));
      String events = events(names, channels, random);
      ScenarioTopology topology = ScenarioTopology.parse("topology", text.toString());
      Script script = Script.parse("events", events, topology);
      List<SnapshotResult<BranchState, Transfer>> snapshots = run(topology, script, null);
      List<String> expected = texts(snapshots);
      if (snapshots.stream().allMatch(CourseScenario::isComparable)
          && showsAllMistakes(topology, script, expected)) {
        return new CourseScenario(text.toString(), events, expected);
      }
    }
  }

  /** Returns a ring of channels through all processes, and some more channels. */
  private static List<String> channels(List<String> names, Random random) {
    List<String> ring = new ArrayList<>(names);
    Collections.shuffle(ring, random);
    List<String> channels = new ArrayList<>();
    for (String from : names) {
      String next = ring.get((ring.indexOf(from) + 1) % ring.size());
      for (String to : names) {
        if (to.equals(next) || (!to.equals(from) && random.nextInt(3) == 0)) {
          channels.add(from + " " + to);
        }
      }
    }
    return channels;
  }

  private static String events(List<String> names, List<String> channels, Random random) {
    List<String> events = new ArrayList<>();
    int sends = random.nextInt(MAX_SENDS / 2, MAX_SENDS + 1);
    for (int send = 0; send < sends; send++) {
      events.add(
          "send %s %d\n"
              .formatted(
                  channels.get(random.nextInt(channels.size())),
                  random.nextInt(1, MAX_AMOUNT + 1)));
      if (random.nextBoolean()) {
        events.add("tick %d\n".formatted(random.nextInt(1, 4)));
      }
    }
    List<String> initiators = new ArrayList<>(names);
    Collections.shuffle(initiators, random);
    for (String initiator : initiators.subList(0, random.nextInt(1, 4))) {
      events.add(random.nextInt(events.size() / 2), "snapshot %s\n".formatted(initiator));
    }
    return String.join("", events) + "tick %d\n".formatted(LAST_TICKS);
  }

  /**
   * The test program compares all messages to one receiver in order, so messages from different
   * senders could be in either order.
   */
  private static boolean isComparable(SnapshotResult<BranchState, Transfer> snapshot) {
    Set<Channel> channels = snapshot.channels().keySet();
    return channels.stream().map(Channel::to).distinct().count() == channels.size();
  }

  private static boolean showsAllMistakes(
      ScenarioTopology topology, Script script, List<String> expected)
      throws ConfigurationException {
    for (Bug mistake : MISTAKES) {
      if (texts(run(topology, script, mistake)).equals(expected)) {
        return false;
      }
    }
    return true;
  }

  private static List<SnapshotResult<BranchState, Transfer>> run(
      ScenarioTopology topology, Script script, @Nullable Bug bug) throws ConfigurationException {
    Script mistaken = new Script(script.steps(), bug);
    Delays delays = Delays.read(Delays.COS418);
    return ScenarioRun.changed("", topology, mistaken, delays, null, MessageChanges.NONE)
        .snapshots();
  }

  private static List<String> texts(List<SnapshotResult<BranchState, Transfer>> snapshots) {
    return IntStream.range(0, snapshots.size())
        .mapToObj(number -> SnapshotFile.text(number, snapshots.get(number)))
        .toList();
  }
}
