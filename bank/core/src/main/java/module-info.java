/** The bank's three programs: the branch, the controller and the client. */
module cutline.bank {
  requires com.fasterxml.jackson.annotation;
  requires transitive com.google.protobuf;
  requires transitive cutline.runtime;
  requires transitive cutline.trace;
  requires static org.jspecify;
  requires tools.jackson.core;
  requires tools.jackson.databind;

  exports cutline.bank.archive;
  exports cutline.bank.branch;
  exports cutline.bank.client;
  exports cutline.bank.config;
  exports cutline.bank.controller;
  exports cutline.bank.domain;
  exports cutline.bank.member;
  exports cutline.bank.protocol;
  exports cutline.bank.wire;
}
