/** Keyed state: an application's large maps, whose entries a snapshot doesn't copy. */
@NullMarked
package cutline.runtime.keyed;

import org.jspecify.annotations.NullMarked;
