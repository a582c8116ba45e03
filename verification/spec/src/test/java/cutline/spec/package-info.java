/** Runs the model checker TLC on the {@code .tla} files in this module. */
@NullMarked
package cutline.spec;

import org.jspecify.annotations.NullMarked;
