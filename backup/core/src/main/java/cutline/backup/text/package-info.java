/** Wording that messages share. */
@NullMarked
package cutline.backup.text;

import org.jspecify.annotations.NullMarked;
