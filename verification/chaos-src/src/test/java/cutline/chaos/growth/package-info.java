/** Adds nodes to a system of real processes under load, using only the public API. */
@NullMarked
package cutline.chaos.growth;

import org.jspecify.annotations.NullMarked;
