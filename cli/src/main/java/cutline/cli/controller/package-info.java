/** The command {@code controller}. */
@NullMarked
package cutline.cli.controller;

import org.jspecify.annotations.NullMarked;
