/** Dumps a database as it was at the cut, without holding up the application. */
@NullMarked
package cutline.backup.dump;

import org.jspecify.annotations.NullMarked;
