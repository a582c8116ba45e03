/** Keeps a process's state in files. Internal to Cutline. */
@SuppressWarnings("module") // The modules named in the exports are compiled later.
module cutline.rocksdb {
  requires transitive cutline.runtime;
  requires rocksdbjni;
  requires static org.jspecify;

  exports cutline.rocksdb to
      cutline.api,
      cutline.cli,
      cutline.operations;
}
