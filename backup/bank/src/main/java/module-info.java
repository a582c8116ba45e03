module cutline.services {
  requires transitive java.sql;
  requires kafka.clients;
  requires static org.jspecify;

  exports cutline.services;
}
