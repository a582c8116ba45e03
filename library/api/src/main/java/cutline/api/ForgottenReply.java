package cutline.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A reply that a client has been given, and that a restore has {@linkplain Node#forgottenReplies
 * forgotten}.
 *
 * @param key the key of the client's request
 * @param reply its content; {@code null} if the codec can't decode it
 * @param time when it was given, on the node's clock
 */
public record ForgottenReply<M>(String key, @Nullable M reply, Instant time) {}
