/**
 * The logs that the console shows, and the states and snapshots reconstructed from their events.
 * This package does no I/O.
 */
@NullMarked
package cutline.console.log;

import org.jspecify.annotations.NullMarked;
