/** An in-memory store, for tests and temporary processes. */
@NullMarked
package cutline.runtime.memory;

import org.jspecify.annotations.NullMarked;
