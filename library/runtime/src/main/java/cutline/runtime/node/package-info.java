/** Runs a process: the {@code Engine}, its driver, and its connections to peers and controllers. */
@NullMarked
package cutline.runtime.node;

import org.jspecify.annotations.NullMarked;
