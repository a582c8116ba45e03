/**
 * Scenarios that people write as text files. Each is either a script for a small world whose time
 * advances in ticks, or a JSON file for a {@link cutline.simulation.SimulatedWorld}.
 */
@NullMarked
package cutline.simulation.scenario;

import org.jspecify.annotations.NullMarked;
