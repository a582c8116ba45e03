package cutline.runtime.listener;

import cutline.core.SnapshotId;

/**
 * One process's view of a snapshot whose result the process doesn't know yet.
 *
 * @param closedChannels how many incoming channels this process has finished recording
 * @param reported how many processes have sent their reports; 0 if this process isn't the initiator
 */
public record OpenSnapshot(SnapshotId id, int closedChannels, int reported) {}
