/** File operations that differ between operating systems, for Cutline's own modules. */
@NullMarked
package cutline.runtime.files;

import org.jspecify.annotations.NullMarked;
