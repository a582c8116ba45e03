/** Writes the events of a running bank to files, and merges them into one log. */
@NullMarked
package cutline.operations.log;

import org.jspecify.annotations.NullMarked;
