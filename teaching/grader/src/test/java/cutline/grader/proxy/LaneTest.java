package cutline.grader.proxy;

import static cutline.grader.traffic.Route.CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Route;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs flows, lanes and the schedule in virtual time. */
class LaneTest {

  private final Recording recording = new Recording();
  private final Map<Object, Lane> lanes = new LinkedHashMap<>();
  private final List<ByteString> written = new ArrayList<>();
  private Schedule schedule = schedule(Round.LATE);
  private int connections;

  private static Schedule schedule(Round round) {
    return new Schedule(round, List.of("A", "B"), true, false);
  }

  private Flow connect(String from, String to) {
    return connect(from, to, () -> true);
  }

  private Flow connect(String from, String to, BooleanSupplier isAccepted) {
    Route route = new Route(from, to);
    Lane lane = lanes.computeIfAbsent(from, _ -> new Lane(schedule, recording, route.isChannel()));
    Piece.Target target =
        new Piece.Target() {
          @Override
          public boolean connect() {
            return isAccepted.getAsBoolean();
          }

          @Override
          public void write(ByteString bytes, boolean isLast) {
            written.add(bytes);
          }
        };
    return new Flow(route, ++connections, target, lane, schedule, recording);
  }

  private static ByteString message(Kind kind, int value) {
    return ByteString.copyFrom(new byte[] {4, (byte) kind.tag, 2, 8, (byte) value});
  }

  private void run(int millis) {
    long start = recording.now;
    for (long now = start + 1; now <= start + millis; now++) {
      recording.now = now;
      lanes.values().forEach(Lane::deliver);
    }
  }

  private List<Event> arrivals() {
    return recording.traffic(List.of()).events().stream().filter(Event::isArrival).toList();
  }

  /** B pays A shortly before A starts a snapshot. Returns what arrives at A. */
  private List<Kind> snapshot(Flow money, Flow marker) {
    money.read(message(Kind.TRANSFER, 40));
    run(500);
    // The proxy may read the two commands in the wrong order.
    connect(CONTROLLER, "A").read(message(Kind.RETRIEVE_SNAPSHOT, 1));
    connect(CONTROLLER, "A").read(message(Kind.INIT_SNAPSHOT, 1));
    run(10);
    connect("A", "B").read(message(Kind.MARKER, 1));
    run(200);
    marker.read(message(Kind.MARKER, 1));
    run(2_000);
    return arrivals().stream()
        .filter(each -> each.program().equals("A"))
        .map(each -> each.message().kind())
        .toList();
  }

  @Test
  void undisturbedBytesPassAtOnceAndInTheirPieces() {
    schedule = schedule(Round.UNDISTURBED);
    Flow flow = connect("A", "B");
    ByteString money = message(Kind.TRANSFER, 1);
    List<ByteString> pieces =
        List.of(
            ByteString.copyFromUtf8("hello"),
            money,
            money.substring(0, 2),
            money.substring(2),
            money.concat(ByteString.copyFromUtf8("\0")));
    for (ByteString piece : pieces) {
      flow.read(piece);
      flow.lane.deliver();
    }
    assertThat(written).isEqualTo(pieces);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"PAIR", "UNDISTURBED", "LOAD"})
  void moneyIsInFlightAtTheCutAndTheRequestWaitsForTheMarker(Round round) {
    schedule = schedule(round);
    Flow flow = connect("B", "A");
    assertThat(snapshot(flow, flow))
        .containsExactly(Kind.INIT_SNAPSHOT, Kind.TRANSFER, Kind.MARKER, Kind.RETRIEVE_SNAPSHOT);
    ByteString joined = message(Kind.TRANSFER, 40).concat(message(Kind.MARKER, 1).substring(0, 2));
    assertThat(written.contains(joined)).isEqualTo(round == Round.SEGMENTS);
  }

  @ParameterizedTest
  @CsvSource({"LATE, TRANSFER, MARKER", "OVERTAKING, MARKER, TRANSFER"})
  void connectionsOvertakeEachOtherInOneRoundOnly(Round round, Kind first, Kind second) {
    schedule = schedule(round);
    assertThat(snapshot(connect("B", "A"), connect("B", "A")))
        .containsExactly(Kind.INIT_SNAPSHOT, first, second, Kind.RETRIEVE_SNAPSHOT);
  }

  @Test
  void aMarkerDoesNotOvertakeIfTheBranchAcceptsItOnlyAfterTheMoney() {
    schedule = schedule(Round.OVERTAKING);
    Flow money = connect("B", "A");
    Flow marker = connect("B", "A", () -> written.contains(message(Kind.TRANSFER, 40)));
    assertThat(snapshot(money, marker))
        .containsExactly(Kind.INIT_SNAPSHOT, Kind.TRANSFER, Kind.MARKER, Kind.RETRIEVE_SNAPSHOT);
  }

  @ParameterizedTest
  @EnumSource
  void delaysDoNotAddUp(Round round) {
    schedule = schedule(round);
    Flow flow = connect("A", "B");
    for (int transfer = 0; transfer < 1_000; transfer++) {
      flow.read(message(Kind.TRANSFER, 1));
      run(10);
    }
    run(Schedule.MAX_DELAY);
    assertThat(arrivals())
        .hasSize(1_000)
        .allMatch(each -> each.at() <= 10L * each.message().number() + Schedule.MAX_DELAY);
  }

  @Test
  void aGreetingWaitsForTheFirstMessage() {
    schedule = schedule(Round.SEGMENTS);
    Flow flow = connect("B", "A");
    flow.open(true);
    flow.read(ByteString.copyFromUtf8("hello"));
    run(5_000);
    flow.read(message(Kind.TRANSFER, 40));
    run(10);
    assertThat(written.getLast())
        .isEqualTo(
            ByteString.copyFromUtf8("hello").concat(message(Kind.TRANSFER, 40).substring(0, 2)));
  }
}
