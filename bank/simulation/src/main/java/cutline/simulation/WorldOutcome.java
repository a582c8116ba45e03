package cutline.simulation;

import org.jspecify.annotations.Nullable;

/**
 * The result of simulating one world.
 *
 * @param inFlight the number of completed snapshots that had money in flight
 * @param digest a hash of everything that happened; equal runs have the same digest
 */
public record WorldOutcome(
    int events, int snapshots, int inFlight, long digest, @Nullable BrokenLaw broken) {}
