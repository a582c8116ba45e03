/**
 * What all parts of one process share: its store, its identity, its current step, and its status.
 */
@NullMarked
package cutline.runtime.process;

import org.jspecify.annotations.NullMarked;
