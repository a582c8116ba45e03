/**
 * Bugs to plant in a simulated world, to show that the search finds them.
 *
 * <p>Production code has no switches for these bugs. Instead, a bug sits between two unchanged
 * production classes, and changes a snapshot machine's effects, a store's commits or a connection's
 * frames.
 */
@NullMarked
package cutline.simulation.bug;

import org.jspecify.annotations.NullMarked;
