package cutline.core;

import java.util.Set;

enum SavedPart {
  COUNTS,
  LAST_NUMBER,
  DECIDED,
  RECORDINGS;

  /**
   * Returns a new machine that has only the given parts of {@code machine}'s state. Leaving out a
   * part simulates a process that forgets this part when it restarts.
   */
  static <M> SnapshotMachine<M> rebuild(
      SnapshotMachine<M> machine,
      Topology topology,
      int self,
      Limits limits,
      Effects<M> effects,
      Set<SavedPart> parts) {
    MachineState saved = machine.state();
    MachineState lost = MachineState.initial(topology);
    return new SnapshotMachine<>(
        topology,
        self,
        limits,
        effects,
        new MachineState(
            (parts.contains(LAST_NUMBER) ? saved : lost).lastNumber(),
            (parts.contains(COUNTS) ? saved : lost).counts(),
            (parts.contains(DECIDED) ? saved : lost).decisions(),
            (parts.contains(RECORDINGS) ? saved : lost).recordings()));
  }
}
