/** Snapshots, restores, and the calls to the application. */
@NullMarked
package cutline.runtime.snapshot;

import org.jspecify.annotations.NullMarked;
