package cutline.testkit;

/** The numbers of a {@link Summary}, while they are being counted. */
final class Tally {

  long seeds;
  long messages;
  long timers;
  long crashes;
  long cuts;
  long restores;
  long snapshots;
  long snapshotsWithMessages;
  long callsAfterSetUp;
  boolean hasWarned;

  Summary summary() {
    return new Summary(
        seeds, messages, timers, crashes, cuts, restores, snapshots, snapshotsWithMessages);
  }
}
