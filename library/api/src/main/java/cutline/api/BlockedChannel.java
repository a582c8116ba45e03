package cutline.api;

import org.jspecify.annotations.Nullable;

/**
 * A channel whose next message the application hasn't accepted. Later messages from the same sender
 * wait until this one is retried or dropped. Snapshots record all of them as in flight.
 *
 * <p>The node's next start retries the message, unless it has stopped a process with an {@link
 * Error}, or has {@linkplain NodeBuilder#hangTimeout hung} one.
 *
 * @param from the name of the sender, or of the {@link Service} that has answered
 * @param messageId identifies the message until the node restarts or is restored; never reused
 * @param message {@code null} if the message can't be decoded; {@link Node#blockedBytes} still
 *     returns it
 * @param reason why the last attempt to deliver the message failed
 */
public record BlockedChannel<M>(
    String from, String messageId, @Nullable M message, String reason) {}
