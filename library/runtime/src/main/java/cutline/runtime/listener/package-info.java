/** What a process tells its surroundings: events, warnings, results and states. */
@NullMarked
package cutline.runtime.listener;

import org.jspecify.annotations.NullMarked;
