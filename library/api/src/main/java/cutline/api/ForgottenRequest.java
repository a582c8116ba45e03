package cutline.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A request to a service that a restore has {@linkplain Node#forgottenRequests forgotten}. Pass it
 * to {@link Context#settle} once you have dealt with its effect.
 *
 * @param number tells it from the node's other requests, even from those with the same id
 * @param service the name of the service
 * @param id what the {@link Service} got
 * @param message the request's content; {@code null} if the codec can't decode it
 * @param answer the service's answer; {@code null} if the node has none that it can decode. The
 *     service may then still have carried the request out, so ask the provider
 * @param time when the request was first made, on the node's clock
 */
public record ForgottenRequest<M>(
    long number,
    String service,
    String id,
    @Nullable M message,
    @Nullable M answer,
    Instant time) {}
