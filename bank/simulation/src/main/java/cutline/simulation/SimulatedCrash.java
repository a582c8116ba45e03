package cutline.simulation;

import cutline.simulation.plan.Operation;

/** Thrown by the simulated world to kill a process in the middle of a step. */
final class SimulatedCrash extends RuntimeException {

  private static final long serialVersionUID = 1L;

  final Operation.CrashPoint where;

  SimulatedCrash(Operation.CrashPoint where) {
    super(null, null, false, false);
    this.where = where;
  }
}
