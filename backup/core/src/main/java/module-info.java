/** Backups of PostgreSQL databases and the Kafka records between them. */
module cutline.backup {
  requires com.fasterxml.jackson.annotation;
  requires java.sql;
  requires kafka.clients;
  requires org.postgresql.jdbc;
  requires static org.checkerframework.checker.qual;
  requires static org.jspecify;
  requires tools.jackson.core;
  requires tools.jackson.databind;

  exports cutline.backup;

  opens cutline.backup to
      tools.jackson.databind;
}
