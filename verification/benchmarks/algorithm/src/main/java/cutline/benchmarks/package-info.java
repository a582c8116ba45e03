/** JMH benchmarks of single components. To measure whole banks, use {@code verification/bench}. */
@NullMarked
package cutline.benchmarks;

import org.jspecify.annotations.NullMarked;
