/** A backup's directory: how it is written, signed and checked. */
@NullMarked
package cutline.backup.files;

import org.jspecify.annotations.NullMarked;
