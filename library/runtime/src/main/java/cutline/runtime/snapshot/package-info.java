/** Takes and restores snapshots: carries out what the {@code SnapshotMachine} decides. */
@NullMarked
package cutline.runtime.snapshot;

import org.jspecify.annotations.NullMarked;
