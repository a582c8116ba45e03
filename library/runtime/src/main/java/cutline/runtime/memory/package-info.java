/** A store and a network in memory, for tests and temporary processes. */
@NullMarked
package cutline.runtime.memory;

import org.jspecify.annotations.NullMarked;
