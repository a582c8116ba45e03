@NullMarked
package cutline.bank.config;

import org.jspecify.annotations.NullMarked;
