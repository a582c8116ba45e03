package cutline.testkit;

/**
 * What happened in all seeds of {@link TestSystem#explore} together. If a number is lower than you
 * expect, the run has tested less than you think.
 *
 * @param seeds how many seeds were run
 * @param messages how often an application got a message
 * @param timers how often a timer fired
 * @param crashes how often a node crashed
 * @param cuts how often a connection was cut
 * @param restores how often the system was restored to a snapshot
 * @param snapshots how many snapshots were taken and checked amid the faults
 * @param snapshotsWithMessages how many of those had a message in flight
 */
public record Summary(
    long seeds,
    long messages,
    long timers,
    long crashes,
    long cuts,
    long restores,
    long snapshots,
    long snapshotsWithMessages) {}
