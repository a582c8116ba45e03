/**
 * Runs banks as real processes. This package holds what all its subpackages need: the choice of a
 * transport, and the list of running banks.
 */
@NullMarked
package cutline.operations;

import org.jspecify.annotations.NullMarked;
