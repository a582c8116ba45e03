package cutline.grader.proxy;

import com.google.protobuf.ByteString;
import cutline.grader.proxy.MessageReader.Found;
import cutline.grader.proxy.Piece.Role;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Message;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One direction of a connection. Records its messages, and turns its bytes into pieces. */
final class Flow {

  final Route route;
  final Lane lane;
  final int connection;
  private final Piece.Target target;
  private final Schedule schedule;
  private final Recording recording;
  private final MessageReader reader;
  private boolean isCaller;

  /** The role of any bytes before the first message; {@code null} after that message. */
  private @Nullable Role introduction = Role.OTHER;

  Flow(
      Route route,
      int connection,
      Piece.Target target,
      Lane lane,
      Schedule schedule,
      Recording recording) {
    this.route = route;
    this.connection = connection;
    this.target = target;
    this.lane = lane;
    this.schedule = schedule;
    this.recording = recording;
    this.reader = new MessageReader(route);
  }

  /**
   * Passes on that the sender has connected. A route's first connection opens at once. Later ones
   * open with their message, or a held transfer would block a branch that serves one at a time.
   */
  void open(boolean isFirst) {
    isCaller = true;
    introduction = isFirst ? Role.NAME : Role.PREFIX;
    add(isFirst ? Role.OTHER : Role.PREFIX, ByteString.EMPTY, List.of());
  }

  boolean isNew() {
    return introduction != null;
  }

  void read(ByteString bytes) {
    List<Found> found = reader.read(bytes.toByteArray());
    recording.read(route, bytes.size(), found.stream().mapToLong(Found::length).sum());
    if (found.isEmpty()) {
      if (!isCaller && route.isChannel() && (isNew() || !reader.isInMessage())) {
        recording.note(Occurrence.Type.ACKNOWLEDGED);
        schedule.isAcknowledged = true;
      }
      add(
          Objects.requireNonNullElse(introduction, reader.isInMessage() ? Role.PREFIX : Role.OTHER),
          bytes,
          List.of());
      introduction = introduction == Role.NAME ? Role.OTHER : introduction;
      return;
    }
    int start =
        schedule.separatesMessages && introduction == Role.NAME && route.isChannel()
            ? Math.max(0, found.getFirst().start())
            : 0;
    if (start > 0) {
      add(Role.NAME, bytes.substring(0, start), List.of());
    }
    introduction = null;
    List<Message> messages = new ArrayList<>();
    for (Found each : found) {
      Event sent = recording.sent(route, connection, each.message());
      schedule.sent(sent);
      messages.add(sent.message());
    }
    // If a terminator follows the last message, the other messages keep theirs, too.
    int terminator = bytes.size() - found.getLast().end();

    for (int index = 0; index < found.size(); index++) {
      int next = index + 1 < found.size() ? found.get(index + 1).start() : bytes.size();
      int end = Math.max(start, Math.min(found.get(index).end() + terminator, next));
      add(Role.MESSAGE, bytes.substring(start, end), List.of(messages.get(index)));
      start = end;
    }
  }

  void end(ByteString lastBytes) {
    add(Role.END, lastBytes, List.of());
  }

  private void add(Role role, ByteString bytes, List<Message> messages) {
    lane.add(new Piece(target, role, recording.now, bytes, messages));
  }
}
