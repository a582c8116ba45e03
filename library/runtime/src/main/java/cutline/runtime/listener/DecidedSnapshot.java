package cutline.runtime.listener;

import cutline.core.SnapshotResult;
import java.time.Duration;

/**
 * The final result of a snapshot.
 *
 * @param took the time from the start of the snapshot to the decision
 * @param tag a complete snapshot's {@link TaggedId#tag}; otherwise 0
 */
public record DecidedSnapshot<S, M>(SnapshotResult<S, M> snapshot, Duration took, int tag) {}
