/** Runs {@code examples/orders} in real processes, between clients and a provider that fails. */
@NullMarked
package cutline.chaos.requests;

import org.jspecify.annotations.NullMarked;
