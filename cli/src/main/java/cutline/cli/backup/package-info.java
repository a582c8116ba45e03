/** {@code cutline backup} and its subcommands. */
@NullMarked
package cutline.cli.backup;

import org.jspecify.annotations.NullMarked;
