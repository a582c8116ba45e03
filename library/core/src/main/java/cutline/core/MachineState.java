package cutline.core;

import java.util.Collections;
import java.util.List;

/**
 * Everything that a {@link SnapshotMachine} needs to resume after a restart.
 *
 * @param lastNumber the number of the last snapshot that this process initiated; 0 if none
 * @param counts one element per process, in the order of the {@link Topology}
 * @param decisions one element per initiator, in the same order
 * @param recordings the undecided snapshots that this process is taking part in
 */
public record MachineState(
    long lastNumber,
    List<Counts> counts,
    List<Decisions> decisions,
    List<RecordingState> recordings) {

  /** How many application messages have been sent to one process, and received from it. */
  public record Counts(long sent, long received) {}

  /**
   * The numbers of one initiator's decided or declined snapshots.
   *
   * @param upTo all snapshots up to this number are included
   * @param above the higher numbers, in ascending order
   */
  public record Decisions(long upTo, List<Long> above) {}

  /** Returns the state of a process that has never run. */
  public static MachineState initial(Topology topology) {
    return new MachineState(
        0,
        Collections.nCopies(topology.size(), new Counts(0, 0)),
        Collections.nCopies(topology.size(), new Decisions(0, List.of())),
        List.of());
  }
}
