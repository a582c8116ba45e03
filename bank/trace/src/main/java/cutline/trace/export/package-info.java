/**
 * Exports event logs as pictures and as input for other programs. The same log always produces the
 * same bytes.
 */
@NullMarked
package cutline.trace.export;

import org.jspecify.annotations.NullMarked;
