/** The command {@code demo}, and its prompt. */
@NullMarked
package cutline.cli.demo;

import org.jspecify.annotations.NullMarked;
