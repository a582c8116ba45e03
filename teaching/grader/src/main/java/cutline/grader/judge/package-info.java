/**
 * Turns the record of each round into a grade. This package uses no I/O, clocks, threads or
 * randomness, so the same record always gets the same grade. All times are in milliseconds.
 */
@NullMarked
package cutline.grader.judge;

import org.jspecify.annotations.NullMarked;
