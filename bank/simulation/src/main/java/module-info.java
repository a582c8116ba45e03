/** Runs banks in virtual time, with simulated faults. */
module cutline.simulation {
  requires transitive cutline.bank;
  requires transitive cutline.trace;
  requires com.fasterxml.jackson.annotation;
  requires static org.jspecify;
  requires transitive tools.jackson.databind;

  exports cutline.simulation;
  exports cutline.simulation.bug;
  exports cutline.simulation.plan;
  exports cutline.simulation.scenario;

  opens cutline.simulation to
      tools.jackson.databind;
  opens cutline.simulation.plan to
      tools.jackson.databind;
  opens cutline.simulation.scenario to
      tools.jackson.databind;
}
