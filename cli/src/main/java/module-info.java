// This module is open because picocli and Jackson use reflection.
open module cutline.cli {
  requires cutline.bank;
  requires cutline.console;
  requires cutline.core;
  requires cutline.grader;
  requires cutline.operations;
  requires cutline.postgres;
  requires cutline.rocksdb;
  requires cutline.runtime;
  requires cutline.simulation;
  requires cutline.tcp;
  requires cutline.trace;
  requires info.picocli;
  requires java.naming;
  requires org.postgresql.jdbc;
  requires io.netty.common;
  requires java.logging;
  requires java.management;
  requires org.jline;
  requires static org.jspecify;
  requires com.fasterxml.jackson.annotation;
  requires tools.jackson.core;
  requires tools.jackson.databind;
}
