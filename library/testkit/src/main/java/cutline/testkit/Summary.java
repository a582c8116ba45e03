package cutline.testkit;

/**
 * What happened in all seeds of {@link TestSystem#explore} together. If a number is lower than you
 * expect, the run has tested less than you think.
 *
 * @param messages how often an application got a message
 * @param timers how often a timer fired
 * @param cuts how often a connection was cut
 * @param snapshots how many snapshots were taken and checked amid the faults
 * @param snapshotsInFlight how many of those had a message in flight
 */
public record Summary(
    long seeds,
    long messages,
    long timers,
    long crashes,
    long cuts,
    long restores,
    long snapshots,
    long snapshotsInFlight) {}
