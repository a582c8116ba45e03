/** Backups of PostgreSQL databases and the Kafka records between them. */
module cutline.backup {
  requires com.fasterxml.jackson.annotation;
  requires java.net.http;
  requires java.sql;
  requires kafka.clients;
  requires org.postgresql.jdbc;
  requires static org.checkerframework.checker.qual;
  requires static org.jspecify;
  requires tools.jackson.core;
  requires tools.jackson.databind;

  exports cutline.backup;
  exports cutline.backup.model;

  opens cutline.backup.debezium to
      tools.jackson.databind;
  opens cutline.backup.kafka to
      tools.jackson.databind;
  opens cutline.backup.model to
      tools.jackson.databind;
  opens cutline.backup.postgres to
      tools.jackson.databind;
}
