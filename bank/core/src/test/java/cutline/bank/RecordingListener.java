package cutline.bank;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.BankDefinition;
import cutline.bank.controller.ControllerListener;
import cutline.bank.domain.BankSnapshot;
import cutline.core.SnapshotStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Records what a controller reports. This class isn't thread-safe, so read the fields only after
 * the controller has stopped.
 */
public final class RecordingListener implements ControllerListener {

  public final List<BankSnapshot> snapshots = new ArrayList<>();
  public final List<List<String>> waitings = new ArrayList<>();
  public int begun;
  public boolean attached;

  @Override
  public void waiting(List<String> branches) {
    waitings.add(branches);
  }

  @Override
  public void running(BankDefinition bank, boolean wasRunning) {
    begun++;
    attached = wasRunning;
  }

  @Override
  public void snapshot(BankSnapshot snapshot) {
    snapshots.add(snapshot);
  }

  public RecordingListener assertExact(int count) {
    assertThat(snapshots).hasSize(count);
    assertThat(snapshots).allSatisfy(RecordingListener::assertExact);
    return this;
  }

  public boolean isExact() {
    assertThat(snapshots).noneMatch(BankSnapshot::isInconsistent);
    return snapshots.stream().allMatch(snapshot -> snapshot.snapshot().isComplete());
  }

  public static void assertExact(BankSnapshot snapshot) {
    assertThat(snapshot.snapshot().reason()).isNull();
    assertThat(snapshot.snapshot().status()).isEqualTo(SnapshotStatus.COMPLETE);
    assertThat(snapshot.violation()).isEmpty();
    int branches = snapshot.snapshot().states().size();
    assertThat(snapshot.snapshot().markers()).isEqualTo(branches * (branches - 1));
  }

  public RecordingListener assertMoneyInFlightIn(double share) {
    long inFlight =
        snapshots.stream().filter(snapshot -> snapshot.inFlightTotal().signum() > 0).count();
    assertThat(inFlight).isGreaterThanOrEqualTo((long) (snapshots.size() * share));
    return this;
  }
}
