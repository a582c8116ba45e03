package cutline.testkit;

/** The numbers of a {@link Summary}, while they are being counted. */
final class Tally {

  long seeds;
  long requests;
  long messages;
  long timers;
  long crashes;
  long cuts;
  long pauses;
  long stalls;
  long restores;
  long snapshots;
  long snapshotsWithMessages;
  long callsAfterSetUp;
  boolean hasWorkload;
  boolean hasTriedCall;
  boolean hasConfirmedCall;
  boolean needsSnapshots;
  boolean hasWarned;

  /** Throws an {@link AssertionError} if the seeds have checked nothing. */
  Summary summary() {
    // A workload may also catch its refusals, or make its calls later.
    if (hasWorkload && (requests == 0 || (hasTriedCall && !hasConfirmedCall))) {
      throw nothingChecked("no request of the workload has succeeded");
    } else if (callsAfterSetUp == 0) {
      throw nothingChecked(
          "no call to an application has succeeded after the set-up: add a workload");
    } else if (needsSnapshots && snapshots == 0) {
      throw nothingChecked("no snapshot was completed amid the faults: try more seeds");
    }
    return new Summary(
        seeds,
        requests,
        messages,
        timers,
        crashes,
        cuts,
        pauses,
        stalls,
        restores,
        snapshots,
        snapshotsWithMessages);
  }

  private static AssertionError nothingChecked(String reason) {
    return new AssertionError("Nothing was checked, because " + reason);
  }
}
