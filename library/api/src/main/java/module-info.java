/** Runs your own program as a node that takes part in snapshots of the whole system. */
module cutline.node {
  requires transitive cutline.runtime;
  requires com.fasterxml.jackson.annotation;
  requires cutline.rocksdb;
  requires cutline.tcp;
  requires static micrometer.core;
  requires static org.jspecify;
  requires tools.jackson.databind;

  exports cutline.node;
}
