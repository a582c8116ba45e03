package cutline.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A request that is {@linkplain GlobalSnapshot#unanswered unanswered}, or that a restore has
 * {@linkplain Node#forgotten forgotten}.
 *
 * @param node the node that a client has asked, or that has asked a service
 * @param service the name of that service; {@code null} for a client's request
 * @param id the client's key, or the id that the {@link Service} gets
 * @param message the request's content
 * @param time when the request was made, on the node's clock
 */
public record Request<M>(
    String node, @Nullable String service, String id, M message, Instant time) {}
