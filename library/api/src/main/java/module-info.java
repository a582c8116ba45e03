/** Runs your own program as a node that takes part in snapshots of the whole system. */
@SuppressWarnings("module") // The test kit is compiled later.
module cutline.api {
  requires com.fasterxml.jackson.annotation;
  requires transitive com.google.protobuf;
  requires cutline.postgres;
  requires cutline.rocksdb;
  requires cutline.runtime;
  requires cutline.tcp;
  requires transitive java.sql;
  requires static micrometer.core;
  requires static org.jspecify;
  requires tools.jackson.databind;

  exports cutline.api;
  exports cutline.api.internal to
      cutline.testkit;
}
