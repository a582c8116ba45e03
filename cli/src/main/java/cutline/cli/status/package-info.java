/** The command {@code status}. */
@NullMarked
package cutline.cli.status;

import org.jspecify.annotations.NullMarked;
