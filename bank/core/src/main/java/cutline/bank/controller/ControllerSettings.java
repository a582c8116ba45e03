package cutline.bank.controller;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link Controller} takes its snapshots.
 *
 * @param count the number of snapshots, or {@code null} for no limit
 * @param interval the time from the end of one snapshot to the start of the next
 * @param timeout how long to wait for the branches, at most a day
 * @param seed decides which branches start the snapshots
 */
public record ControllerSettings(
    @Nullable Integer count, Duration interval, Duration timeout, long seed) {}
