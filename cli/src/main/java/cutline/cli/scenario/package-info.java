/** The commands for scenario files: {@code run} and {@code generate}. */
@NullMarked
package cutline.cli.scenario;

import org.jspecify.annotations.NullMarked;
