/** Finds one instant across all databases and topics. Start at {@code DoubleCollect}. */
@NullMarked
package cutline.backup.cut;

import org.jspecify.annotations.NullMarked;
