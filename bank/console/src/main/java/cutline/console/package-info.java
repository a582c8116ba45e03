@NullMarked
package cutline.console;

import org.jspecify.annotations.NullMarked;
