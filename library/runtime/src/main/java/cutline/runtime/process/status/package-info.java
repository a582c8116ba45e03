/** Whether a process may act, and which calls it refuses if it may not. */
@NullMarked
package cutline.runtime.process.status;

import org.jspecify.annotations.NullMarked;
