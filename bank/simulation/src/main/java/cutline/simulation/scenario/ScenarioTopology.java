package cutline.simulation.scenario;

import cutline.bank.config.ConfigurationException;
import cutline.bank.config.FilePosition;
import cutline.bank.config.TextFile;
import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The processes, tokens and channels in a {@code .top} file (docs/formats.md). */
public record ScenarioTopology(Topology topology, SortedMap<String, Long> tokens) {

  public static final int MAX_PROCESSES = 100;

  /** The instruction that lets messages overtake each other. */
  private static final String UNORDERED = "unordered";

  private static final String CONTENT =
      "the number of processes, then lines of the form NAME TOKENS and FROM TO";

  public ScenarioTopology {
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
  }

  public static ScenarioTopology read(Path file) throws ConfigurationException {
    return parse(file.toString(), TextFile.read(file, CONTENT));
  }

  public static ScenarioTopology parse(String file, String text) throws ConfigurationException {
    List<LineWords> lines = LineWords.lines(file, text);
    if (lines.isEmpty()) {
      throw new ConfigurationException(file + " is empty; expected " + CONTENT);
    }
    LineWords first = lines.getFirst();
    first.requireCount(1, 1, "only the number of processes in the first line");
    int count = Math.toIntExact(first.get(0).number("the number of processes", 1, MAX_PROCESSES));
    if (lines.size() <= count) {
      throw new ConfigurationException(
          "%s has %d line%s after the first, but %d processes need one each"
              .formatted(file, lines.size() - 1, lines.size() == 2 ? "" : "s", count));
    }
    SortedMap<String, Long> tokens = processes(lines.subList(1, count + 1));
    SortedMap<Channel, ChannelOrder> channels =
        channels(lines.subList(count + 1, lines.size()), tokens);
    for (LineWords instruction : LineWords.instructions(file, text)) {
      if (instruction.count() > 0 && !instruction.get(0).text().equals(UNORDERED)) {
        throw instruction.get(0).unknown("instruction", List.of(UNORDERED), UNORDERED);
      }
      instruction.requireCount(1, 1, "#: " + UNORDERED);
      channels.replaceAll((_, _) -> ChannelOrder.NON_FIFO);
    }
    try {
      return new ScenarioTopology(Topology.of(tokens.keySet(), channels), tokens);
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException(file + ": " + e.getMessage(), e);
    }
  }

  private static SortedMap<String, Long> processes(List<LineWords> lines)
      throws ConfigurationException {
    SortedMap<String, Long> tokens = new TreeMap<>();
    long total = 0;
    for (LineWords line : lines) {
      line.requireCount(2, 2, "NAME TOKENS, a process and its initial tokens");
      LineWords.Word name = line.get(0);
      try {
        Topology.requireValidName(name.text());
      } catch (IllegalArgumentException e) {
        throw name.error(String.valueOf(e.getMessage()));
      }
      long amount = line.get(1).number("the number of tokens", 0, Long.MAX_VALUE);
      if (tokens.putIfAbsent(name.text(), amount) != null) {
        throw name.error("process %s is listed twice".formatted(name.text()));
      }
      if (amount > Long.MAX_VALUE - total) {
        throw line.get(1).error("the tokens add up to more than " + Long.MAX_VALUE);
      }
      total += amount;
    }
    return tokens;
  }

  private static SortedMap<Channel, ChannelOrder> channels(
      List<LineWords> lines, SortedMap<String, Long> tokens) throws ConfigurationException {
    SortedMap<Channel, ChannelOrder> channels = new TreeMap<>();
    for (LineWords line : lines) {
      line.requireCount(2, 2, "FROM TO, a channel");
      for (int end = 0; end < 2; end++) {
        if (!tokens.containsKey(line.get(end).text())) {
          throw line.get(end)
              .unknown("process", tokens.keySet(), "one of the processes listed above");
        }
      }
      Channel channel = new Channel(line.get(0).text(), line.get(1).text());
      FilePosition place = line.get(0).place();
      if (channel.from().equals(channel.to())) {
        throw place.error("channel %s connects a process to itself".formatted(channel));
      }
      if (channels.putIfAbsent(channel, ChannelOrder.FIFO) != null) {
        throw place.error("channel %s is listed twice".formatted(channel));
      }
    }
    return channels;
  }

  String process(LineWords.Word word) throws ConfigurationException {
    if (!tokens.containsKey(word.text())) {
      throw word.unknown("process", tokens.keySet(), "a process in the topology");
    }
    return word.text();
  }

  public long total() {
    return tokens.values().stream().mapToLong(Long::longValue).sum();
  }
}
