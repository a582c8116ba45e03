/** The program {@code ./branch}. Start with {@link Branch}. */
@NullMarked
package cutline.bank.branch;

import org.jspecify.annotations.NullMarked;
