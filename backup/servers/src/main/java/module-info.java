module cutline.servers {
  requires transitive java.sql;
  requires org.tukaani.xz;
  requires static org.jspecify;

  exports cutline.servers;
}
