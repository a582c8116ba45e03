module cutline.rocksdb {
  requires transitive cutline.runtime;
  requires rocksdbjni;
  requires static org.jspecify;

  exports cutline.rocksdb;
}
