/** Working with several servers at once. */
@NullMarked
package cutline.backup.concurrent;

import org.jspecify.annotations.NullMarked;
