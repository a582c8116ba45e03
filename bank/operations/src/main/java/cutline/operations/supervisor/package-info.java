/** Supervises branches that are child processes: starts, kills and restarts them. */
@NullMarked
package cutline.operations.supervisor;

import org.jspecify.annotations.NullMarked;
