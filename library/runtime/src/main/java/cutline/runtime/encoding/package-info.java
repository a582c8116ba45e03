/** Turns values into bytes, and reads bytes that may be invalid. */
@NullMarked
package cutline.runtime.encoding;

import org.jspecify.annotations.NullMarked;
