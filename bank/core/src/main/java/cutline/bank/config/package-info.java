/** What a bank consists of, and the files that describe it. */
@NullMarked
package cutline.bank.config;

import org.jspecify.annotations.NullMarked;
