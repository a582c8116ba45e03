// This module is open because Jackson uses reflection.
open module cutline.grader {
  requires transitive cutline.trace;
  requires com.google.protobuf;
  requires cutline.runtime;
  requires static org.jspecify;
  requires tools.jackson.databind;

  exports cutline.grader;
  exports cutline.grader.judge;
  exports cutline.grader.traffic;
}
