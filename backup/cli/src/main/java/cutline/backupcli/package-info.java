/** The program {@code cutline-backup}: its commands, output and exit codes. */
@NullMarked
package cutline.backupcli;

import org.jspecify.annotations.NullMarked;
