/** The time as a process sees it, and the interface of everything that waits for a time. */
@NullMarked
package cutline.runtime.time;

import org.jspecify.annotations.NullMarked;
