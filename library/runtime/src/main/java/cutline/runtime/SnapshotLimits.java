package cutline.runtime;

/**
 * Limits for what snapshots cost a process. All running snapshots share the limits in bytes.
 *
 * @param kept how many complete snapshots of each initiator the process keeps; with keyed state, of
 *     all initiators together. It also remembers this many of its own decisions, for repeated
 *     requests
 * @param recordedBytes the size of the messages that the process records as in flight
 * @param reportBytes the size of the reports that it assembles as an initiator
 * @param fetchedBytes the size of the keyed state that it fetches from all processes
 */
public record SnapshotLimits(int kept, long recordedBytes, long reportBytes, long fetchedBytes) {

  /** The limits of every process outside of tests. */
  public static final SnapshotLimits DEFAULT = forHeap(16, Runtime.getRuntime().maxMemory());

  /**
   * Returns the limits for a heap of this many bytes. A process holds up to eight copies of a
   * recorded message, and several of a report. It holds fetched entries once, but a saved snapshot
   * must fit into an array.
   */
  public static SnapshotLimits forHeap(int kept, long heap) {
    return new SnapshotLimits(
        kept, Math.min(64 << 20, heap / 12), heap / 8, Math.min(2_000 << 20, heap / 3));
  }
}
