/** Saves snapshots as files, and reads them back. */
@NullMarked
package cutline.bank.archive;

import org.jspecify.annotations.NullMarked;
