@NullMarked
package cutline.bank.archive;

import org.jspecify.annotations.NullMarked;
