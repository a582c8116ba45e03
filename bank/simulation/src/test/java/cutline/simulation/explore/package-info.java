/**
 * A model checker for production code. It explores every possible order of events in small worlds
 * whose processes run {@code SnapshotMachine} and {@code Assembly}.
 */
@NullMarked
package cutline.simulation.explore;

import org.jspecify.annotations.NullMarked;
