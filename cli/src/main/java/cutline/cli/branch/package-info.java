/** The command {@code branch}. */
@NullMarked
package cutline.cli.branch;

import org.jspecify.annotations.NullMarked;
