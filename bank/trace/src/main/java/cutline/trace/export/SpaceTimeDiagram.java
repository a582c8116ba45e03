package cutline.trace.export;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import cutline.trace.Cut;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventText;
import cutline.trace.LogVerifier;
import cutline.trace.LoggedMessage;
import cutline.trace.LoggedMessages;
import cutline.trace.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The layout of a space-time diagram for an excerpt of a log. */
public record SpaceTimeDiagram(
    long from,
    long to,
    int columns,
    @Nullable Straight straight,
    List<Place> events,
    List<Arrow> messages,
    List<DrawnCut> cuts) {

  /**
   * The column in which a cut is drawn as a straight line. If {@code possible} is false, {@code
   * because} says why the cut can't be drawn that way.
   */
  public record Straight(String snapshot, int column, boolean possible, @Nullable String because) {}

  public record Place(int column, @JsonUnwrapped Event event) {}

  /**
   * A message, drawn as an arrow.
   *
   * @param sent the {@link Event#seq} of the event in which the message was sent, or {@code null}
   *     if this event is not drawn
   * @param received the {@link Event#seq} of the event in which the message was received, or {@code
   *     null} if this event is not drawn
   * @param caused the {@link Event#seq} of the event in which the receiver recorded its state
   *     because this transfer had arrived, or {@code null} if there is none. The arrow ends there,
   *     unless a cut is drawn as a straight line
   * @param voided the {@link Event#seq} of the restore that voided the message, or {@code null} if
   *     none is drawn. The arrow ends there
   * @param forward the snapshots at whose cuts the message was in flight
   * @param backward the snapshots that the message proves inconsistent
   */
  public record Arrow(
      String from,
      String to,
      String message,
      @Nullable Long amount,
      @Nullable String snapshot,
      @Nullable Long sent,
      @Nullable Long received,
      @Nullable Long caused,
      @Nullable Long voided,
      List<String> forward,
      List<String> backward,
      List<String> recorded) {}

  /**
   * A cut and its verdict. {@code records} contains, for each process, the {@link Event#seq} of the
   * event in which the process recorded its state.
   */
  public record DrawnCut(
      Map<String, Long> records,
      @JsonUnwrapped @JsonIgnoreProperties({"schema", "expected", "crossing"}) Verdict verdict) {

    static DrawnCut of(Verdict verdict) {
      Map<String, Long> records = new LinkedHashMap<>();
      verdict.cut().records().forEach((process, record) -> records.put(process, record.seq()));
      return new DrawnCut(records, verdict);
    }
  }

  /**
   * Lays out the events from {@code from} to {@code to}, inclusive. If every process has recorded
   * for the snapshot {@code straight}, its cut is drawn as a straight line. Otherwise, the events
   * of a simulation are drawn in the order of their ticks.
   */
  public static SpaceTimeDiagram of(
      LogVerifier verified, long from, long to, @Nullable String straight, boolean isSimulated) {
    List<Event> part =
        verified.log().events().stream()
            .filter(event -> event.seq() >= from && event.seq() <= to)
            .toList();
    List<Cut> cuts = new ArrayList<>();
    List<DrawnCut> drawn = new ArrayList<>();
    Cut chosen = null;
    List<Verdict> verdicts = verified.verdicts();
    for (Verdict verdict : verdicts) {
      boolean isWhole =
          verdict.cut().records().keySet().containsAll(verified.log().processes().names());
      chosen = isWhole && verdict.snapshot().equals(straight) ? verdict.cut() : chosen;
    }
    Columns columns = new Columns(part, chosen, isSimulated);
    for (Verdict verdict : verdicts) {
      cuts.add(verdict.cut());
      // A line through only some of the recorded states would be a different cut.
      Collection<Event> records = verdict.cut().records().values();
      if (!records.isEmpty() && records.stream().allMatch(event -> columns.of(event) >= 0)) {
        drawn.add(DrawnCut.of(verdict));
      }
    }
    Map<String, Long> caused = new HashMap<>();
    for (Event event : part) {
      if (event.details()
              instanceof EventDetails.RecordState(String _, Long _, EventDetails.Cause cause)
          && cause != null) {
        // A transfer can cause several cuts. Its arrow ends at the first of them.
        caused.putIfAbsent(
            Columns.key(cause.from(), event.process(), cause.message()), event.seq());
      }
    }
    LoggedMessages messages = verified.messages();
    return new SpaceTimeDiagram(
        from,
        to,
        columns.count(),
        chosen == null ? null : straight(chosen, columns),
        part.stream()
            .filter(event -> columns.of(event) >= 0)
            .map(event -> new Place(columns.of(event), event))
            .toList(),
        Stream.concat(messages.all().stream(), messages.repeated().stream())
            .filter(message -> isDrawn(message, columns))
            .map(message -> arrow(message, verified.voidedBy(message), columns, cuts, caused))
            .toList(),
        drawn);
  }

  private static Straight straight(Cut cut, Columns columns) {
    Event blocker = columns.blocker();
    return new Straight(
        cut.snapshot(),
        columns.cutColumn(),
        blocker == null,
        blocker == null
            ? null
            : "%s This event was before the process's cut, but it depends on an event after another process's cut."
                .formatted(EventText.line(blocker)));
  }

  private static boolean isDrawn(LoggedMessage message, Columns columns) {
    return drawn(message.sent(), columns) != null || drawn(message.received(), columns) != null;
  }

  private static Arrow arrow(
      LoggedMessage message,
      @Nullable Event voided,
      Columns columns,
      List<Cut> cuts,
      Map<String, Long> caused) {
    boolean isMoney = message.snapshot() == null;
    String from = message.channel().from();
    String to = message.channel().to();
    return new Arrow(
        from,
        to,
        message.id(),
        message.amount(),
        message.snapshot(),
        drawn(message.sent(), columns),
        drawn(message.received(), columns),
        caused.get(Columns.key(from, to, message.id())),
        drawn(voided, columns),
        snapshots(cuts, cut -> isMoney && cut.crossesForward(message) && !cut.isBefore(voided)),
        snapshots(cuts, cut -> isMoney && cut.crossesBackward(message)),
        message.recorded());
  }

  private static @Nullable Long drawn(@Nullable Event event, Columns columns) {
    return event == null || columns.of(event) < 0 ? null : event.seq();
  }

  private static List<String> snapshots(List<Cut> cuts, Predicate<Cut> wanted) {
    return cuts.stream().filter(wanted).map(Cut::snapshot).toList();
  }
}
