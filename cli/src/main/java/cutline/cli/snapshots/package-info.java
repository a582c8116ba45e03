/** The command {@code snapshot}, and its subcommands for saved snapshots. */
@NullMarked
package cutline.cli.snapshots;

import org.jspecify.annotations.NullMarked;
