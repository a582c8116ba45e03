/** Colors, prompts and progress bars. */
@NullMarked
package cutline.cli.terminal;

import org.jspecify.annotations.NullMarked;
