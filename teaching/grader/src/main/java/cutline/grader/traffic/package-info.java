/**
 * The record of a round, which the proxy writes and the judge reads. All times are milliseconds
 * since the round started.
 */
@NullMarked
package cutline.grader.traffic;

import org.jspecify.annotations.NullMarked;
