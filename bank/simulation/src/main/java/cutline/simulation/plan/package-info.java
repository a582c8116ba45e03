/**
 * Plans for simulated worlds. A plan lists the processes, the requests they receive, and the
 * faults.
 */
@NullMarked
package cutline.simulation.plan;

import org.jspecify.annotations.NullMarked;
