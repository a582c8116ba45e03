package cutline.core;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The processes of a system, with indexes from 0 in alphabetical order, and the directed channels
 * between them.
 *
 * <p>There must be a path from every process to every other process. Otherwise, some snapshots
 * could never finish (Chandy and Lamport 1985, section 3.3).
 */
public final class Topology {

  private static final int MAX_NAME_LENGTH = 64;

  private final List<String> names;
  private final Map<String, Integer> indexes = new HashMap<>();
  private final BitSet[] outgoing;
  private final BitSet[] incoming;

  /** For each process, the receivers of its non-FIFO channels. */
  private final BitSet[] unordered;

  private Topology(Collection<String> processes) {
    names = List.copyOf(new TreeSet<>(processes));
    if (names.isEmpty()) {
      throw new IllegalArgumentException("a topology needs at least one process");
    }
    names.forEach(Topology::requireValidName);
    for (int process = 0; process < names.size(); process++) {
      indexes.put(names.get(process), process);
    }
    outgoing = emptySets();
    incoming = emptySets();
    unordered = emptySets();
  }

  private BitSet[] emptySets() {
    return Stream.generate(BitSet::new).limit(size()).toArray(BitSet[]::new);
  }

  private void connect(int from, int to, ChannelOrder order) {
    outgoing[from].set(to);
    incoming[to].set(from);
    unordered[from].set(to, order == ChannelOrder.NON_FIFO);
  }

  /**
   * Returns a topology with exactly these channels. A name has 1 to 64 characters, without spaces,
   * control characters or invisible formatting characters.
   *
   * @throws IllegalArgumentException if a name or channel is invalid, or a process can't reach
   *     another
   */
  public static Topology of(
      Collection<String> processes, SortedMap<Channel, ChannelOrder> channels) {
    Topology topology = new Topology(processes);
    channels.forEach((channel, order) -> {
      if (channel.from().equals(channel.to())) {
        throw new IllegalArgumentException("channel " + channel + " connects a process to itself");
      }
      topology.connect(
          topology.indexIn(channel, channel.from()),
          topology.indexIn(channel, channel.to()),
          order);
    });
    topology.requireStronglyConnected();
    return topology;
  }

  private int indexIn(Channel channel, String name) {
    int process = index(name);
    if (process < 0) {
      throw new IllegalArgumentException(
          "channel " + channel + " names an unknown process: " + name);
    }
    return process;
  }

  /** Like {@link #of}, with a channel from every process to every other. */
  public static Topology complete(Collection<String> processes, ChannelOrder order) {
    Topology topology = new Topology(processes);
    for (int from = 0; from < topology.size(); from++) {
      for (int to = 0; to < topology.size(); to++) {
        if (from != to) {
          topology.connect(from, to, order);
        }
      }
    }
    return topology;
  }

  /**
   * Checks the name of a process.
   *
   * @throws IllegalArgumentException unless it has 1 to 64 characters, without spaces, control
   *     characters or invisible formatting characters
   */
  public static void requireValidName(String name) {
    if (name.isEmpty()
        || name.length() > MAX_NAME_LENGTH
        || name.codePoints().anyMatch(Topology::isInvisible)) {
      throw new IllegalArgumentException(
          "'%s' is not a valid name: use 1 to %d characters, no spaces or control characters"
              .formatted(name.replaceAll("\\p{Cf}", "<invisible>"), MAX_NAME_LENGTH));
    }
  }

  private static boolean isInvisible(int c) {
    return Character.isWhitespace(c)
        || Character.isISOControl(c)
        || Character.getType(c) == Character.FORMAT;
  }

  /**
   * Checks only the paths from and to the first process. If all of them exist, every process can
   * reach every other process by way of the first process.
   */
  private void requireStronglyConnected() {
    int unreached = reachedFromFirst(outgoing).nextClearBit(0);
    if (unreached < size()) {
      throw noPath(0, unreached);
    }
    int stuck = reachedFromFirst(incoming).nextClearBit(0);
    if (stuck < size()) {
      throw noPath(stuck, 0);
    }
  }

  private static BitSet reachedFromFirst(BitSet[] next) {
    BitSet reached = new BitSet();
    BitSet frontier = new BitSet();
    frontier.set(0);
    while (!frontier.isEmpty()) {
      int process = frontier.nextSetBit(0);
      reached.set(process);
      frontier.or(next[process]);
      frontier.andNot(reached);
    }
    return reached;
  }

  private IllegalArgumentException noPath(int from, int to) {
    return new IllegalArgumentException(
        "there is no path from %s to %s, so a snapshot started by %s would never finish"
            .formatted(name(from), name(to), name(from)));
  }

  /** Returns the number of processes. */
  public int size() {
    return names.size();
  }

  /** Returns the names of all processes, in the order of their indexes. */
  public List<String> names() {
    return names;
  }

  /** Returns the name of the process with this index. */
  public String name(int process) {
    return names.get(process);
  }

  /** Returns the index of the process with this name, or -1 if there is no such process. */
  public int index(String name) {
    return indexes.getOrDefault(name, -1);
  }

  /** Returns the indexes of the processes that a process can send to, in ascending order. */
  public int[] outgoing(int process) {
    return outgoing[process].stream().toArray();
  }

  /** Returns the indexes of the processes that can send to a process, in ascending order. */
  public int[] incoming(int process) {
    return incoming[process].stream().toArray();
  }

  /** Returns a new map with all channels. */
  public SortedMap<Channel, ChannelOrder> channels() {
    SortedMap<Channel, ChannelOrder> channels = new TreeMap<>();
    for (int from = 0; from < size(); from++) {
      for (int to : outgoing(from)) {
        channels.put(new Channel(name(from), name(to)), order(from, to));
      }
    }
    return channels;
  }

  /** Returns the order that every channel guarantees: FIFO if all are FIFO, otherwise non-FIFO. */
  public ChannelOrder order() {
    return Arrays.stream(unordered).allMatch(BitSet::isEmpty)
        ? ChannelOrder.FIFO
        : ChannelOrder.NON_FIFO;
  }

  /** Returns whether there is a channel in this direction. */
  public boolean connects(int from, int to) {
    return outgoing[from].get(to);
  }

  /**
   * Returns whether one channel is FIFO.
   *
   * @throws IllegalArgumentException if there is no such channel
   */
  public ChannelOrder order(int from, int to) {
    if (!connects(from, to)) {
      throw new IllegalArgumentException(
          "there is no channel " + new Channel(name(from), name(to)));
    }
    return unordered[from].get(to) ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO;
  }
}
