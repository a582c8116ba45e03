/** Runs banks as real processes, supervises them, and talks to them. */
module cutline.operations {
  requires transitive cutline.bank;
  requires transitive cutline.console;
  requires cutline.quic;
  requires cutline.rocksdb;
  requires cutline.tcp;
  requires static org.jspecify;
  requires tools.jackson.databind;

  exports cutline.operations;
  exports cutline.operations.log;
  exports cutline.operations.member;
  exports cutline.operations.remote;
  exports cutline.operations.supervisor;

  opens cutline.operations.remote to
      tools.jackson.databind;
}
