/**
 * The snapshot algorithm as a state machine without I/O, clocks, threads or randomness. The same
 * events therefore always produce the same effects in the same order.
 */
@NullMarked
package cutline.core;

import org.jspecify.annotations.NullMarked;
