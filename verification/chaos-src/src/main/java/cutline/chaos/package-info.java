/** Kills the processes of a real bank, and audits its money. {@code verification/chaos} runs it. */
@NullMarked
package cutline.chaos;

import org.jspecify.annotations.NullMarked;
