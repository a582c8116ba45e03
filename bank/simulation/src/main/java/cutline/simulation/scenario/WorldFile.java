package cutline.simulation.scenario;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import cutline.bank.config.ConfigurationException;
import cutline.bank.config.FilePosition;
import cutline.bank.config.JsonValue;
import cutline.bank.config.TextFile;
import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.simulation.BrokenLaw;
import cutline.simulation.BugInjector;
import cutline.simulation.EventTrace;
import cutline.simulation.SimulatedWorld;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.Millis;
import cutline.simulation.plan.NetworkFaults;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import cutline.trace.Event;
import cutline.trace.EventText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A simulated world as a JSON file (docs/formats.md).
 *
 * @param processes the initial balance of each process, in dollars
 * @param channels the FIFO and the non-FIFO channels, as a list of receivers for each sender
 */
public record WorldFile(
    List<String> about,
    long seed,
    SortedMap<String, Long> processes,
    Map<ChannelOrder, SortedMap<String, List<String>>> channels,
    NetworkFaults networkFaults,
    @Millis long end,
    List<Operation> operations,
    @JsonSetter(nulls = Nulls.SET) @Nullable Bug bug,
    @JsonSetter(nulls = Nulls.SET) @Nullable BrokenLaw broken,
    List<TimedCaption> captions) {

  public record TimedCaption(@Millis long at, Caption caption) {}

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .build();

  public static WorldFile of(
      List<String> about, Plan plan, @Nullable Bug bug, @Nullable BrokenLaw broken) {
    Map<ChannelOrder, SortedMap<String, List<String>>> channels = new EnumMap<>(ChannelOrder.class);
    plan.topology()
        .channels()
        .forEach((channel, order) ->
            channels
                .computeIfAbsent(order, _ -> new TreeMap<>())
                .computeIfAbsent(channel.from(), _ -> new ArrayList<>())
                .add(channel.to()));
    return new WorldFile(
        about,
        plan.seed(),
        plan.opening(),
        channels,
        plan.networkFaults(),
        plan.end(),
        plan.operations(),
        bug,
        broken,
        List.of());
  }

  public Plan plan() {
    SortedMap<Channel, ChannelOrder> all = new TreeMap<>();
    channels.forEach((order, senders) ->
        senders.forEach(
            (from, receivers) -> receivers.forEach(to -> all.put(new Channel(from, to), order))));
    return new Plan(
        seed,
        Topology.of(processes.keySet(), all),
        List.copyOf(processes.values()),
        networkFaults,
        operations,
        end);
  }

  public BugInjector plant() {
    return bug == null ? BugInjector.NONE : bug.plant();
  }

  public List<String> eventLines() {
    EventTrace trace = new EventTrace(null, plan());
    SimulatedWorld.run(plan(), plant(), trace);
    List<String> lines = new ArrayList<>();
    operations.forEach(operation -> lines.add("  " + JSON.writeValueAsString(operation)));
    for (Event event : trace.log().events()) {
      lines.add("%10.3f ms  %s".formatted(event.at() / 1_000.0, EventText.line(event)));
    }
    return lines;
  }

  public static WorldFile read(Path file) throws ConfigurationException {
    return parse(file.toString(), TextFile.read(file, "JSON from `simulate --save`"));
  }

  public static WorldFile parse(String file, String text) throws ConfigurationException {
    WorldFile world = json(file, 1, text.replaceFirst("^\uFEFF", ""), WorldFile.class);
    try {
      world.plan();
    } catch (IllegalArgumentException e) {
      throw new FilePosition(file, 1, 1).error(String.valueOf(e.getMessage()));
    }
    return world;
  }

  static <T> T json(String file, int line, String text, Class<T> type)
      throws ConfigurationException {
    if (text.strip().equals("null")) {
      throw new FilePosition(file, line, 1).error("expected a JSON object");
    }
    try {
      return JSON.readValue(text, type);
    } catch (JacksonException e) {
      TokenStreamLocation place = e.getLocation();
      boolean isKnown = place != null && place.getLineNr() > 0;
      throw new FilePosition(
              file,
              isKnown ? line + place.getLineNr() - 1 : line,
              isKnown ? place.getColumnNr() : 1)
          .error(message(e));
    }
  }

  /** Returns Jackson's message without class names and other details that help only programmers. */
  private static String message(JacksonException e) {
    if (e instanceof InvalidTypeIdException type && type.getBaseType().hasRawClass(Caption.class)) {
      return "a caption needs the key \"say\", \"ask\" or \"read\"";
    }
    return e.getCause() instanceof IllegalArgumentException cause
        ? String.valueOf(cause.getMessage())
        : JsonValue.withoutSettings(e.getOriginalMessage())
            .replaceAll("`[\\w.]+[.$](\\w+)`", "$1")
            .replaceAll(" ?[(;].*", "");
  }

  public String text() {
    StringJoiner fields = new StringJoiner(",\n  ", "{\n  ", "\n}\n");
    for (Map.Entry<String, JsonNode> field : JSON.valueToTree(this).properties()) {
      JsonNode value = field.getValue();
      StringJoiner lines = new StringJoiner(",\n    ", "[\n    ", "\n  ]").setEmptyValue("[]");
      value.values().forEach(element -> lines.add(element.toString()));
      fields.add("\"%s\": %s".formatted(field.getKey(), value.isArray() ? lines : value));
    }
    return fields.toString();
  }
}
