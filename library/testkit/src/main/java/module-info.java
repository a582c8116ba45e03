/** Tests your own program in virtual time, with crashes and outages. */
module cutline.testkit {
  requires transitive cutline.api;
  requires cutline.runtime;
  requires static org.jspecify;

  exports cutline.testkit;
}
