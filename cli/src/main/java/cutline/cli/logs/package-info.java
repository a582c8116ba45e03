/** The commands that read event logs: {@code check} and {@code export}. */
@NullMarked
package cutline.cli.logs;

import org.jspecify.annotations.NullMarked;
