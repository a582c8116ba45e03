package cutline.simulation;

import cutline.core.Effects;
import cutline.core.Marker;
import cutline.core.SnapshotId;

/** Passes every effect on unchanged, so that a subclass can observe or break just some of them. */
public class ForwardingEffects<M> implements Effects<M> {

  protected final Effects<M> real;

  protected ForwardingEffects(Effects<M> real) {
    this.real = real;
  }

  @Override
  public void recordState(SnapshotId id) {
    real.recordState(id);
  }

  @Override
  public void sendMarker(int to, Marker marker) {
    real.sendMarker(to, marker);
  }

  @Override
  public void recordMessage(SnapshotId id, int from, M message) {
    real.recordMessage(id, from, message);
  }

  @Override
  public void deliver(int from, M message) {
    real.deliver(from, message);
  }

  @Override
  public void closeChannel(SnapshotId id, int from) {
    real.closeChannel(id, from);
  }

  @Override
  public void complete(SnapshotId id) {
    real.complete(id);
  }

  @Override
  public void fail(SnapshotId id, String reason) {
    real.fail(id, reason);
  }
}
