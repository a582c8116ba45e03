/** The program {@code ./client}. Start with {@link Client}. */
@NullMarked
package cutline.bank.client;

import org.jspecify.annotations.NullMarked;
