/** Runs a process: the {@code Node}, its driver, and its connections to processes and clients. */
@NullMarked
package cutline.runtime.node;

import org.jspecify.annotations.NullMarked;
