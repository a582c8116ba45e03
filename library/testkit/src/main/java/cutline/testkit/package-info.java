/** Runs your applications in a simulated world. Start with {@link cutline.testkit.TestSystem}. */
@NullMarked
package cutline.testkit;

import org.jspecify.annotations.NullMarked;
