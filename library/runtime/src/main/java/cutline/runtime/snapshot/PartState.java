package cutline.runtime.snapshot;

/** How far this process's part of a snapshot has come. */
enum PartState {
  /** Some incoming channels are still open. */
  RECORDING,
  /** The part has been reported, and the snapshot's outcome is unknown. */
  FINISHED,
  /**
   * The snapshot is COMPLETE, but its decision is still due. A restore can overtake the decision.
   */
  KNOWN_COMPLETE,
  /** The snapshot was decided as COMPLETE. */
  COMPLETE,
  /** The snapshot was decided, and not as COMPLETE, as far as this process knows. */
  FAILED;

  boolean isFinished() {
    return this != RECORDING;
  }

  boolean isDecided() {
    return this == COMPLETE || this == FAILED;
  }

  boolean isComplete() {
    return this == KNOWN_COMPLETE || this == COMPLETE;
  }

  /** Returns the state of a finished part once its snapshot is known to be COMPLETE. */
  PartState completed() {
    return isDecided() ? COMPLETE : KNOWN_COMPLETE;
  }

  /** Returns the state of a finished part once its snapshot has been decided. */
  PartState decided() {
    return isComplete() ? COMPLETE : FAILED;
  }
}
