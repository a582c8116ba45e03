/** Keeps a process's durable state in PostgreSQL. Internal to Cutline. */
@SuppressWarnings("module") // The modules named in the exports are compiled later.
module cutline.postgres {
  requires transitive cutline.runtime;
  requires transitive java.sql;
  requires static org.jspecify;

  exports cutline.postgres to
      cutline.api,
      cutline.cli;
}
