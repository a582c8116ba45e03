/** The command {@code simulate}. */
@NullMarked
package cutline.cli.simulate;

import org.jspecify.annotations.NullMarked;
