/** What several commands share: options, exit codes and signals. */
@NullMarked
package cutline.cli.command;

import org.jspecify.annotations.NullMarked;
