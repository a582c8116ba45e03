package cutline.simulation.bug;

import cutline.core.Effects;
import cutline.core.Marker;
import cutline.core.SnapshotId;
import cutline.simulation.ForwardingEffects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Plants the bugs that need only a faulty version of the snapshot algorithm's {@link Effects}. */
public final class EffectsBugs {

  private EffectsBugs() {}

  /**
   * Returns a faulty version of {@code real}, or {@code real} itself if the bug doesn't change
   * effects.
   */
  public static <M> Effects<M> plant(
      Bug bug,
      String process,
      Effects<M> real,
      Supplier<? extends Collection<SnapshotId>> undecided) {
    return switch (bug) {
      case RECORDING_STARTS_LATE ->
          new ForwardingEffects<>(real) {
            private final Set<SnapshotId> started = new HashSet<>();

            @Override
            public void recordMessage(SnapshotId id, int from, M message) {
              if (!started.add(id)) {
                real.recordMessage(id, from, message);
              }
            }
          };
      case STATE_RECORDED_LATE -> new LateState<>(real, undecided);
      case RECORDING_NOT_STOPPED -> new EndlessRecording<>(real, undecided);
      case FIRST_MARKER_COMPLETES ->
          new ForwardingEffects<>(real) {
            private final Set<SnapshotId> complete = new HashSet<>();

            @Override
            public void recordMessage(SnapshotId id, int from, M message) {
              if (!complete.contains(id)) {
                real.recordMessage(id, from, message);
              }
            }

            @Override
            public void closeChannel(SnapshotId id, int from) {
              if (!complete.contains(id)) {
                real.closeChannel(id, from);
                complete(id);
              }
            }

            @Override
            public void complete(SnapshotId id) {
              if (complete.add(id)) {
                real.complete(id);
              }
            }
          };
      case RECORDS_AGAIN ->
          new ForwardingEffects<>(real) {
            private final Set<SnapshotId> marked = new HashSet<>();

            @Override
            public void closeChannel(SnapshotId id, int from) {
              // The first marker has just made the process record, unless it is the initiator.
              if (!marked.add(id) || id.initiator().equals(process)) {
                real.recordState(id);
              }
              real.closeChannel(id, from);
            }
          };
      case CHANNELS_NOT_RECORDED ->
          new ForwardingEffects<>(real) {
            @Override
            public void recordMessage(SnapshotId id, int from, M message) {}
          };
      case WHITE_COUNT_OFF_BY_ONE ->
          new ForwardingEffects<>(real) {
            @Override
            public void sendMarker(int to, Marker marker) {
              real.sendMarker(to, new Marker(marker.id(), marker.messagesBefore() + 1));
            }
          };
      default -> real;
    };
  }

  /**
   * Sends a snapshot's markers immediately, but delays its other effects until the next message has
   * arrived.
   */
  private static final class LateState<M> extends ForwardingEffects<M> {

    private final Supplier<? extends Collection<SnapshotId>> undecided;
    private final Map<SnapshotId, List<Runnable>> late = new LinkedHashMap<>();

    LateState(Effects<M> real, Supplier<? extends Collection<SnapshotId>> undecided) {
      super(real);
      this.undecided = undecided;
    }

    private void runOrHold(SnapshotId id, Runnable effect) {
      List<Runnable> held = late.get(id);
      if (held == null) {
        effect.run();
      } else {
        held.add(effect);
      }
    }

    private void catchUp() {
      Collection<SnapshotId> open = undecided.get();
      late.forEach((id, held) -> {
        if (open.contains(id)) {
          held.forEach(Runnable::run);
        }
      });
      late.clear();
    }

    @Override
    public void recordState(SnapshotId id) {
      late.put(id, new ArrayList<>());
      runOrHold(id, () -> real.recordState(id));
    }

    @Override
    public void recordMessage(SnapshotId id, int from, M message) {
      runOrHold(id, () -> real.recordMessage(id, from, message));
    }

    @Override
    public void closeChannel(SnapshotId id, int from) {
      runOrHold(id, () -> real.closeChannel(id, from));
    }

    @Override
    public void deliver(int from, M message) {
      real.deliver(from, message);
      catchUp();
    }

    @Override
    public void complete(SnapshotId id) {
      catchUp();
      real.complete(id);
    }
  }

  private static final class EndlessRecording<M> extends ForwardingEffects<M> {

    private record Closed(SnapshotId id, int from) {}

    private final Supplier<? extends Collection<SnapshotId>> undecided;
    private final Set<Closed> closed = new LinkedHashSet<>();

    EndlessRecording(Effects<M> real, Supplier<? extends Collection<SnapshotId>> undecided) {
      super(real);
      this.undecided = undecided;
    }

    @Override
    public void closeChannel(SnapshotId id, int from) {
      closed.add(new Closed(id, from));
      real.closeChannel(id, from);
    }

    @Override
    public void complete(SnapshotId id) {
      closed.removeIf(channel -> channel.id.equals(id));
      real.complete(id);
    }

    @Override
    public void deliver(int from, M message) {
      for (Closed channel : closed) {
        if (channel.from == from && undecided.get().contains(channel.id)) {
          real.recordMessage(channel.id, from, message);
        }
      }
      real.deliver(from, message);
    }
  }
}
