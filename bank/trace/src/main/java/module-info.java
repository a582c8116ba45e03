module cutline.trace {
  requires transitive cutline.core;
  requires static org.jspecify;
  requires tools.jackson.databind;

  exports cutline.trace;
  exports cutline.trace.export;

  opens cutline.trace to
      tools.jackson.databind;
  opens cutline.trace.export to
      tools.jackson.databind;
}
