/**
 * Runs production code in virtual time. The same seed always produces the same run.
 *
 * <p>{@link cutline.simulation.SimulatedWorld} runs one world and checks the {@link
 * cutline.simulation.Law}s. {@link cutline.simulation.SeedSearch} runs many worlds, and {@link
 * cutline.simulation.PlanMinimizer} shrinks the plan of a world that broke a law.
 */
@NullMarked
package cutline.simulation;

import org.jspecify.annotations.NullMarked;
