@NullMarked
package cutline.fuzz;

import org.jspecify.annotations.NullMarked;
