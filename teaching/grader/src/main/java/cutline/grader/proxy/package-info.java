/**
 * Forwards, delays and records everything that a bank's programs send to each other. {@code
 * Schedule} has the rules for delays. All times are in milliseconds.
 */
@NullMarked
package cutline.grader.proxy;

import org.jspecify.annotations.NullMarked;
