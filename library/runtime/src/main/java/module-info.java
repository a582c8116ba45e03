/**
 * Runs a process, with durable state and with channels that survive faults. Internal to Cutline.
 */
@SuppressWarnings("module") // The modules named in the exports are compiled later.
module cutline.runtime {
  requires transitive com.google.protobuf;
  requires transitive cutline.core;
  requires static org.jspecify;

  exports cutline.runtime to
      cutline.api,
      cutline.bank,
      cutline.simulation,
      cutline.testkit;
  exports cutline.runtime.encoding to
      cutline.api,
      cutline.bank,
      cutline.cli,
      cutline.grader,
      cutline.operations,
      cutline.simulation,
      cutline.tcp,
      cutline.testkit;
  exports cutline.runtime.files to
      cutline.api,
      cutline.bank,
      cutline.console,
      cutline.operations,
      cutline.rocksdb,
      cutline.tcp;
  exports cutline.runtime.journal to
      cutline.api,
      cutline.testkit;
  exports cutline.runtime.listener to
      cutline.api,
      cutline.bank,
      cutline.cli,
      cutline.operations,
      cutline.simulation,
      cutline.testkit;
  exports cutline.runtime.memory to
      cutline.api,
      cutline.cli,
      cutline.simulation,
      cutline.testkit;
  exports cutline.runtime.network to
      cutline.api,
      cutline.bank,
      cutline.cli,
      cutline.operations,
      cutline.quic,
      cutline.simulation,
      cutline.tcp,
      cutline.testkit;
  exports cutline.runtime.node to
      cutline.api,
      cutline.bank,
      cutline.operations,
      cutline.simulation,
      cutline.testkit;
  exports cutline.runtime.process.status to
      cutline.api,
      cutline.bank,
      cutline.simulation,
      cutline.testkit;
  exports cutline.runtime.store to
      cutline.api,
      cutline.bank,
      cutline.cli,
      cutline.operations,
      cutline.postgres,
      cutline.rocksdb,
      cutline.simulation,
      cutline.testkit;
  exports cutline.runtime.time to
      cutline.api,
      cutline.bank,
      cutline.cli,
      cutline.operations,
      cutline.simulation,
      cutline.testkit;
  exports cutline.runtime.wire to
      cutline.api,
      cutline.simulation;
}
