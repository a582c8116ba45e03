package cutline.testkit;

/**
 * What happened in all seeds of {@link TestSystem#explore} together. If a number is lower than you
 * expect, the run has tested less than you think.
 *
 * @param seeds how many seeds were run
 * @param requests how many of the workload's requests have succeeded
 * @param messages how often an application got a message
 * @param timers how often a timer fired
 * @param crashes how often a node crashed
 * @param cuts how often a node was cut off from one or all of the others
 * @param pauses how often a node was paused
 * @param stalls how often one direction of a connection was held up
 * @param restores how often the system was restored to a snapshot
 * @param snapshots how many snapshots were taken and checked amid the faults
 * @param snapshotsWithMessages how many of those had a message in flight
 */
public record Summary(
    long seeds,
    long requests,
    long messages,
    long timers,
    long crashes,
    long cuts,
    long pauses,
    long stalls,
    long restores,
    long snapshots,
    long snapshotsWithMessages) {}
