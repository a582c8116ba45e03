/** Checks, saves and restores topics and their groups' positions. */
@NullMarked
package cutline.backup.kafka;

import org.jspecify.annotations.NullMarked;
