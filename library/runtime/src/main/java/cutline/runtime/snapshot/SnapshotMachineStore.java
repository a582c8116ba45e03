package cutline.runtime.snapshot;

import cutline.core.MachineState;
import cutline.core.RecordingState;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.core.Topology;
import cutline.runtime.channel.Peer;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.SavedDecisions;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.saved.SavedRecording;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The {@link MachineState} in the store. A commit writes only the recordings and decisions that
 * have changed. Each {@link Peer} saves its own message counts.
 */
public final class SnapshotMachineStore {

  private final BufferedStore store;
  private final Topology topology;
  private final List<String> added;
  private final Set<SnapshotId> changedRecordings = new LinkedHashSet<>();
  private final Set<Integer> changedDecisions = new LinkedHashSet<>();

  /** The loaded recordings that began before this process was restarted with different peers. */
  private final List<SnapshotId> withOldMembers = new ArrayList<>();

  SnapshotMachineStore(BufferedStore store, Topology topology, List<String> added) {
    this.added = added;
    this.store = store;
    this.topology = topology;
  }

  MachineState load(long lastNumber) throws Store.StoreException {
    List<MachineState.Counts> counts = new ArrayList<>();
    List<MachineState.Decisions> decisions = new ArrayList<>();
    for (String name : topology.names()) {
      SavedPeer peer = store.get(StoreKey.PEER.key(name), SavedPeer.parser());

      counts.add(new MachineState.Counts(peer.getMessagesSent(), peer.getMessagesReceived()));
      SavedDecisions decided = store.get(StoreKey.DECISIONS.key(name), SavedDecisions.parser());

      decisions.add(new MachineState.Decisions(decided.getUpTo(), decided.getAboveList()));
    }
    List<RecordingState> recordings = new ArrayList<>();
    store.scan(
        StoreKey.RECORDING.key(),
        SavedRecording.parser(),
        (key, saved) -> {
          SnapshotId id = SnapshotId.parse(StoreKey.RECORDING.rest(key));
          if (saved.getAddedList().equals(added)) {
            recordings.add(recording(id, saved));
          } else if (topology.index(id.initiator()) < 0) {
            store.delete(key);
          } else {
            withOldMembers.add(id);
            changedRecordings.add(id);
            recordings.add(withoutCounts(id, saved));
          }
        });
    return new MachineState(lastNumber, counts, decisions, recordings);
  }

  /**
   * Converts a recording that began with different peers. Its counts are indexed by the old list of
   * processes, and it can't continue anyway. So we keep only whether it was finished, which it was
   * if no marker is missing except from this process itself.
   */
  private RecordingState withoutCounts(SnapshotId id, SavedRecording saved) {
    boolean isFinished = saved.getAnnouncedList().stream().filter(count -> count < 0).count() <= 1;
    long[] announced = new long[topology.size()];
    Arrays.fill(announced, isFinished ? 0 : -1);
    return new RecordingState(id, announced, new long[topology.size()], 0, saved.getFailed());
  }

  List<SnapshotId> withOldMembers() {
    return withOldMembers;
  }

  private RecordingState recording(SnapshotId id, SavedRecording saved) throws MalformedException {
    if (saved.getAnnouncedCount() != topology.size()
        || saved.getArrivedCount() != topology.size()) {
      throw new MalformedException("a recording for a different number of processes");
    }
    return new RecordingState(
        id,
        saved.getAnnouncedList().stream().mapToLong(Long::longValue).toArray(),
        saved.getArrivedList().stream().mapToLong(Long::longValue).toArray(),
        saved.getRecorded(),
        saved.getFailed());
  }

  void recordingChanged(SnapshotId id) {
    changedRecordings.add(id);
  }

  void recordingEnded(SnapshotId id) {
    changedRecordings.add(id);
    changedDecisions.add(topology.index(id.initiator()));
  }

  void save(SnapshotMachine<?> machine) {
    changedRecordings.forEach(id -> saveRecording(machine, id));
    changedRecordings.clear();
    for (int initiator : changedDecisions) {
      MachineState.Decisions decided = machine.decisions(initiator);
      store.put(
          StoreKey.DECISIONS.key(topology.name(initiator)),
          SavedDecisions.newBuilder().setUpTo(decided.upTo()).addAllAbove(decided.above()).build());
    }
    changedDecisions.clear();
  }

  private void saveRecording(SnapshotMachine<?> machine, SnapshotId id) {
    RecordingState state = machine.recording(id);
    if (state == null) {
      store.delete(StoreKey.RECORDING.key(id.toString()));
      return;
    }
    SavedRecording.Builder recording =
        SavedRecording.newBuilder()
            .setRecorded(state.recorded())
            .setFailed(state.failed())
            .addAllAdded(added);
    for (int from = 0; from < topology.size(); from++) {
      recording.addAnnounced(state.announced()[from]).addArrived(state.arrived()[from]);
    }
    store.put(StoreKey.RECORDING.key(id.toString()), recording.build());
  }
}
