/** Starts the web page for a live bank, a recorded log or a simulation. */
@NullMarked
package cutline.console;

import org.jspecify.annotations.NullMarked;
