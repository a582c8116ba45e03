package cutline.core;

/**
 * Tells a channel's receiver how many messages were sent before the sender recorded its state.
 * Markers themselves are never recorded as messages in flight.
 *
 * @param messagesBefore the number of application messages that the sender had sent on this channel
 *     before it recorded its state (Mattern 1993)
 */
public record Marker(SnapshotId id, long messagesBefore) {

  /** Throws an {@link IllegalArgumentException} if the count is negative. */
  public Marker {
    if (messagesBefore < 0) {
      throw new IllegalArgumentException(
          "the marker of snapshot %s has a negative message count: %d"
              .formatted(id, messagesBefore));
    }
  }
}
