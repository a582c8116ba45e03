package cutline.runtime;

import cutline.core.SnapshotResult;
import java.time.Duration;

/** The final result of a snapshot, and the time from the start of the snapshot to the decision. */
public record Decided<S, M>(SnapshotResult<S, M> snapshot, Duration took) {}
