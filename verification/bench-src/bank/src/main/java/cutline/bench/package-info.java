/**
 * Benchmarks of whole banks, which {@code verification/bench} runs. {@code BenchCommand} lists
 * them.
 */
@NullMarked
package cutline.bench;

import org.jspecify.annotations.NullMarked;
