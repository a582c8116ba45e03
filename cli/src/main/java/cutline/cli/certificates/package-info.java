/** The command {@code certificates}. */
@NullMarked
package cutline.cli.certificates;

import org.jspecify.annotations.NullMarked;
