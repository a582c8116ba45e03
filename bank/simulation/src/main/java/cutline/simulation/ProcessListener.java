package cutline.simulation;

import cutline.core.Channel;
import cutline.core.Effects;
import cutline.core.Marker;
import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import cutline.trace.EventDetails;
import org.jspecify.annotations.Nullable;

/** Reports a broken law if a process raises a false alarm. */
final class ProcessListener implements NodeListener<TracedState, TracedTransfer> {

  private final SimulatedWorld world;
  private final SimulatedProcess process;

  ProcessListener(SimulatedWorld world, SimulatedProcess process) {
    this.world = world;
    this.process = process;
  }

  /**
   * Returns an observer even if there is no trace. Otherwise, traced and untraced runs of the same
   * plan would differ, because an engine with an observer commits more often.
   */
  @Override
  public ProcessObserver<TracedState, TracedTransfer> observer() {
    EventTrace trace = process.isCopy ? null : world.trace;
    return (number, event) -> {
      if (trace != null) {
        trace.event(process.process(), world.eventQueue.now(), number, event);
      }
    };
  }

  @Override
  public Effects<ArrivedMessage<TracedTransfer>> effects(
      Effects<ArrivedMessage<TracedTransfer>> actual) {
    return world.injector.effects(
        process,
        new ForwardingEffects<>(actual) {
          @Override
          public void sendMarker(int to, Marker marker) {
            process.oracle.markerSent(process.process(), to, marker);
            actual.sendMarker(to, marker);
          }

          @Override
          public void fail(SnapshotId id, String reason) {
            if (process.lacksHeap(reason)
                || process.isBehindBlockedChannel(reason)
                || process.isOverloaded()) {
              world.declined.add(id);
            }
            actual.fail(id, reason);
          }
        });
  }

  @Override
  public void measured(String peer, long backlog, boolean isBlocked) {
    if (isBlocked) {
      world.blockedChannels.add(new Channel(peer, process.name()));
    }
  }

  @Override
  public void decided(String request, DecidedSnapshot<TracedState, TracedTransfer> decided) {
    if (!process.isCopy) {
      process.user.decided(request, decided.snapshot());
    }
  }

  @Override
  public void restoreEnded(String request, @Nullable String failure) {
    if (failure != null) {
      process.user.restoreFailed(request, failure);
    }
  }

  @Override
  public void connected(String peer) {
    process.log(new EventDetails.Connect(peer));
  }

  @Override
  public void disconnected(String peer) {
    process.log(new EventDetails.Disconnect(peer));
  }

  @Override
  public void unreachable(String peer, DialFailure failure, String sentence) {}

  @Override
  public void warning(Warning warning) {
    if (world.isCopyStarted) {
      return;
    }
    Law broken =
        switch (warning.kind()) {
          case OUTDATED_STATE, LOST_STATE -> Law.DURABLE_BEFORE_SENT;
          case WRONG_IDENTITY, SNAPSHOT_EXPIRED, UNLISTED_REQUESTS -> Law.NO_FALSE_ALARM;
          case SNAPSHOT_FAILED -> mayFail(warning) ? null : Law.NO_FALSE_ALARM;
          case UNREACHABLE, WAITING, REFUSED, PROTOCOL_ERROR, BLOCKED -> null;
        };
    if (broken != null) {
      throw broken.broken("%s", warning.sentence());
    }
  }

  /**
   * A process may give up on a snapshot that is already decided, or if it would have to record too
   * much.
   */
  private boolean mayFail(Warning warning) {
    return world.isDecided(warning.snapshot()) || world.declined.contains(warning.snapshot());
  }

  @Override
  public void failed(String sentence, Exception failure) {
    switch (failure) {
      case TracedBranch.Thrown _ -> {}
      case RuntimeException bug -> throw bug;
      default -> throw new AssertionError(failure);
    }
  }

  @Override
  public void halted(HaltCause cause, String reason) {
    if (!process.isCopy) {
      if (cause == HaltCause.STORE) {
        process.access().restoring().ifPresent(world.restorePoints::requireStored);
      }
      throw Law.NO_FALSE_ALARM.broken(reason);
    }
  }
}
