/** Skips and lists the tests that need a missing program. Only tests may use this package. */
@NullMarked
package cutline.testing;

import org.jspecify.annotations.NullMarked;
