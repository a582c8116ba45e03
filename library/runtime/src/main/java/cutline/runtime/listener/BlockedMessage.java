package cutline.runtime.listener;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A message that has arrived but that the application hasn't accepted. Snapshots record it as in
 * flight.
 *
 * @param id identifies the message until the process restarts or is restored; never reused
 * @param from the name of the sender
 * @param message {@code null} if the message can't be decoded
 * @param bytes the message as its sender has encoded it
 * @param reason why the last attempt to deliver the message failed
 */
public record BlockedMessage<M>(
    String id, String from, @Nullable M message, ByteString bytes, String reason) {}
