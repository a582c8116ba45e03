/** Checks the targets of a restore, and restores the databases. Start at {@code RestoreRun}. */
@NullMarked
package cutline.backup.restore;

import org.jspecify.annotations.NullMarked;
