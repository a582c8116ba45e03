package cutline.core;

/** Sent by a member that can't deliver its part of a snapshot. The snapshot is then aborted. */
public record FailedReport<S, M>(SnapshotId id, String process, String reason)
    implements Report<S, M> {}
