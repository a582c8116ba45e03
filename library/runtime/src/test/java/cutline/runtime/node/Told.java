package cutline.runtime.node;

import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.listener.Warning;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

final class Told implements NodeListener<State, Coins> {

  record Decision(String request, DecidedSnapshot<State, Coins> decided) {}

  final List<Decision> decisions = new ArrayList<>();
  final List<String> warnings = new ArrayList<>();
  final List<Warning.Kind> warningKinds = new ArrayList<>();
  final List<String> failures = new ArrayList<>();
  final List<String> halts = new ArrayList<>();
  final List<String> connections = new ArrayList<>();

  final List<SnapshotId> restored = new ArrayList<>();
  final List<String> coordinators = new ArrayList<>();
  @Nullable ProcessObserver<State, Coins> observer;
  final List<RestoreEnd> restoreEnds = new ArrayList<>();

  /** The outcome of a restore. {@code failure} is {@code null} if the restore succeeded. */
  record RestoreEnd(String request, @Nullable String failure) {}

  List<RestoreEnd> endsOf(String request) {
    return restoreEnds.stream().filter(end -> end.request().equals(request)).toList();
  }

  List<SnapshotResult<State, Coins>> decisionsOn(String request) {
    return decisions.stream()
        .filter(decision -> decision.request().equals(request))
        .map(decision -> decision.decided().snapshot())
        .toList();
  }

  @Override
  public @Nullable ProcessObserver<State, Coins> observer() {
    return observer;
  }

  @Override
  public void decided(String request, DecidedSnapshot<State, Coins> decided) {
    decisions.add(new Decision(request, decided));
  }

  @Override
  public void restoreEnded(String request, @Nullable String failure) {
    restoreEnds.add(new RestoreEnd(request, failure));
  }

  @Override
  public void restoring(String coordinator, SnapshotId snapshot) {
    coordinators.add(coordinator + " " + snapshot);
  }

  @Override
  public void restored(SnapshotId snapshot) {
    restored.add(snapshot);
  }

  @Override
  public void connected(String peer) {
    connections.add(peer + " is there");
  }

  @Override
  public void disconnected(String peer) {
    connections.add(peer + " has gone");
  }

  @Override
  public void warning(Warning warning) {
    warningKinds.add(warning.kind());
    warnings.add(warning.sentence());
  }

  @Override
  public void failed(String sentence, Exception failure) {
    failures.add(sentence + ": " + failure.getMessage());
  }

  @Override
  public void halted(HaltCause cause, String reason) {
    halts.add(reason);
  }
}
