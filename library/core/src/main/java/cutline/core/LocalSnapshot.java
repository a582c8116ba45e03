package cutline.core;

import java.util.List;
import java.util.SortedMap;

/**
 * One process's part of a snapshot (Chandy and Lamport 1985, section 3.2).
 *
 * @param channels the messages in flight on each incoming channel, by sender and in order of
 *     arrival; an empty channel has an empty list
 */
public record LocalSnapshot<S, M>(
    SnapshotId id, String process, S state, SortedMap<String, List<M>> channels)
    implements Report<S, M> {}
