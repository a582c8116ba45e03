package cutline.bank;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * {@code count} is the number of snapshots, or {@code null} for no limit. {@code interval} is the
 * time from the end of one snapshot to the start of the next.
 */
public record ControllerSettings(
    @Nullable Integer count, Duration interval, Duration timeout, long seed) {}
