package cutline.trace;

import cutline.core.ChannelOrder;
import org.jspecify.annotations.Nullable;

/**
 * Describes the system whose events a log contains.
 *
 * @param seed the seed of the run, or {@code null} if the run cannot be reproduced
 * @param total all the money in the system, in dollars, or {@code null} if unknown
 * @param order FIFO only if all channels are FIFO
 */
public record LogHeader(
    @Nullable String bank,
    ProcessNames processes,
    @Nullable Long seed,
    @Nullable Long total,
    ChannelOrder order) {}
