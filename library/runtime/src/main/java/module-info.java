/** Runs a process, with durable state and with channels that survive faults. */
module cutline.runtime {
  requires transitive com.google.protobuf;
  requires transitive cutline.core;
  requires static org.jspecify;

  exports cutline.runtime;
  exports cutline.runtime.files;
  exports cutline.runtime.memory;
  exports cutline.runtime.node;
  exports cutline.runtime.wire;
}
