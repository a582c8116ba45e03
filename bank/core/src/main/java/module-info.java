module cutline.bank {
  requires com.fasterxml.jackson.annotation;
  requires transitive com.google.protobuf;
  requires transitive cutline.runtime;
  requires transitive cutline.trace;
  requires static org.jspecify;
  requires tools.jackson.core;
  requires tools.jackson.databind;

  exports cutline.bank;
  exports cutline.bank.archive;
  exports cutline.bank.config;
  exports cutline.bank.domain;
  exports cutline.bank.wire;
}
