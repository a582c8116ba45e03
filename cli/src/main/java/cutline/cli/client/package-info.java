/** The command {@code client}, and the commands that you type at its prompt. */
@NullMarked
package cutline.cli.client;

import org.jspecify.annotations.NullMarked;
