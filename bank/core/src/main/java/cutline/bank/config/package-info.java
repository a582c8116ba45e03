/** Reads {@code branches.txt} and {@code config.json}, and explains mistakes in them. */
@NullMarked
package cutline.bank.config;

import org.jspecify.annotations.NullMarked;
