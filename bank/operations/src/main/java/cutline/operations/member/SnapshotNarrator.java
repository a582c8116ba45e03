package cutline.operations.member;

import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.Limits;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.ProcessEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells each step that one member takes in the snapshot algorithm. In a large or fast bank, it
 * leaves out details or whole snapshots, and says so. Not thread-safe.
 */
final class SnapshotNarrator {

  private static final int MAX_CHANNELS = 8;
  private static final int MAX_TRANSFERS = 10;
  private static final int MAX_NARRATIONS = 2 * Limits.DEFAULT.maxSnapshots();

  private final String member;
  private final int peers;
  private final UnaryOperator<String> title;
  private final Consumer<String> lines;
  private final NarrationLimit limit;
  private final SequencedMap<SnapshotId, Narration> narrations = new LinkedHashMap<>();

  /** The narration whose markers are being sent, if any. They share one line. */
  private @Nullable Narration sending;

  /** {@code title} turns a member's name into what the lines call it, such as "Client 1". */
  SnapshotNarrator(
      String member,
      int peers,
      UnaryOperator<String> title,
      Consumer<String> lines,
      NarrationLimit limit) {
    this.member = member;
    this.peers = peers;
    this.title = title;
    this.lines = lines;
    this.limit = limit;
  }

  void narrate(ProcessEvent<BranchState, Transfer> event) {
    if (sending != null && !(event instanceof ProcessEvent.MarkerSent)) {
      sending.markersSent();
    }
    switch (event) {
      case ProcessEvent.StateRecorded(var id, var state, var cause) ->
          narration(id).recorded(state, cause);
      case ProcessEvent.MarkerSent(var to, _, var id) -> narration(id).markerSent(to);
      case ProcessEvent.MarkerReceived(var from, _, var id) -> narration(id).markerReceived(from);
      case ProcessEvent.Received(var from, _, var transfer, var ids) ->
          ids.forEach(id -> narration(id).caught(from, transfer));
      case ProcessEvent.ChannelClosed(var from, var id, var held) ->
          narration(id).closed(from, held);
      case ProcessEvent.PartComplete(var part) -> narration(part.id()).finished(part);
      case ProcessEvent.SnapshotFailed(var id, var reason) ->
          narration(id)
              .end(
                  wasMissed(reason)
                      ? "was too late: the snapshot had ended without it"
                      : "gave up: " + Untrusted.line(reason));
      case ProcessEvent.Sent<?, ?> _, ProcessEvent.Resumed<?, ?> _ -> {}
    }
  }

  /** Returns whether the initiator's reason lists this member, as in "no report from A, B". */
  private boolean wasMissed(String reason) {
    String start = ".*" + Pattern.quote(ProcessEvent.SnapshotFailed.NO_REPORT);
    return reason.matches(start + "(.*, )?" + Pattern.quote(member) + "([, )].*)?");
  }

  void retrieved(SnapshotId id) {
    narration(id).end("returned its part to the controller");
  }

  private Narration narration(SnapshotId id) {
    if (narrations.size() > MAX_NARRATIONS) {
      narrations.pollFirstEntry();
    }
    return narrations.computeIfAbsent(id, _ -> new Narration(id, limit.admitsAnother()));
  }

  /** The lines about one snapshot. */
  private final class Narration {
    private final SnapshotId id;
    private final List<String> receivers = new ArrayList<>();
    private boolean isShown;
    private final Set<String> markers = new HashSet<>();
    private int channels;
    private int transfers;

    Narration(SnapshotId id, boolean isShown) {
      this.id = id;
      this.isShown = isShown;
    }

    void recorded(BranchState state, ProcessEvent.@Nullable Cause cause) {
      if (id.initiator().equals(member)) {
        print("started the snapshot");
      } else if (cause != null) {
        print(
            "learned of the snapshot from a transfer that overtook %s's marker"
                .formatted(title.apply(cause.from())));
      }
      print("recorded its balance: $%,d".formatted(state.balance()));
    }

    void markerSent(String to) {
      sending = this;
      receivers.add(title.apply(to));
      if (receivers.size() == peers) {
        markersSent();
      }
    }

    void markersSent() {
      String whom =
          receivers.size() > MAX_CHANNELS
              ? receivers.size() + " members"
              : String.join(", ", receivers);
      print((receivers.size() == 1 ? "sent a marker to " : "sent markers to ") + whom);
      receivers.clear();
      sending = null;
    }

    void markerReceived(String from) {
      markers.add(from);
      if (markers.size() <= MAX_CHANNELS) {
        print("received a marker from " + title.apply(from));
      } else if (markers.size() == MAX_CHANNELS + 1) {
        print("received more markers, which aren't shown");
      }
    }

    void caught(String from, Transfer transfer) {
      if (++transfers <= MAX_TRANSFERS) {
        print(
            "caught that $%,d in flight: %s sent it before its marker%s"
                .formatted(
                    transfer.amount(),
                    title.apply(from),
                    markers.contains(from) ? ", which overtook it" : ""));
      } else if (transfers == MAX_TRANSFERS + 1) {
        print("caught more transfers in flight, which aren't shown");
      }
    }

    void closed(String from, List<Transfer> held) {
      if (++channels <= MAX_CHANNELS) {
        String content =
            held.isEmpty() ? "was empty" : "held $%,d".formatted(BankSnapshot.sum(held));
        print("recorded the channel from %s: it %s".formatted(title.apply(from), content));
      }
    }

    void finished(LocalSnapshot<BranchState, Transfer> part) {
      List<Transfer> inFlight = part.channels().values().stream().flatMap(List::stream).toList();
      print(
          "finished its part: balance $%,d, and $%,d in flight"
              .formatted(part.state().balance(), BankSnapshot.sum(inFlight)));
    }

    void end(String step) {
      print(step);
      isShown = false;
    }

    private void print(String step) {
      if (isShown) {
        lines.accept("◆ Snapshot " + id + ": " + title.apply(member) + " " + step);
      }
    }
  }
}
