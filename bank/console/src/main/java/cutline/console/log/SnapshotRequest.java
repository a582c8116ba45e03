package cutline.console.log;

import cutline.core.SnapshotId;
import org.jspecify.annotations.Nullable;

/**
 * A user's request for a snapshot that has no result yet. {@code id} is {@code null} until the
 * initiator has answered.
 */
public record SnapshotRequest(String initiator, @Nullable SnapshotId id) {}
